package io.halcyon.sql.table;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Ranking;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.ExpressionCodec;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.FragmentOutput;
import io.halcyon.sql.fragment.MultiRangeFragment;
import io.halcyon.sql.fragment.Partials;
import io.halcyon.sql.fragment.StateCodec;
import io.halcyon.sql.memory.ValueRoom;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Pushes the scan of the remainder of long ranges down to the shards. The shards evaluate the
/// pushable predicates and the projection. If all predicates are pushed down, they also evaluate
/// partial aggregates or a top-N. Owned by one thread.
final class ShardRows implements BatchSource {
  /// Half of the maximum size of an operation.
  static final int FRAGMENT_BYTES_MAX = 2 << 20;

  private final StorageTransaction transaction;
  private final ValueRoom room;
  private final RelationDescriptor relation;
  private final Fragment fragment;
  private final byte[] bytes;
  private final List<BoundExpression> left;
  private final @Nullable GroupStates groups;
  private final Deque<Batch> ready = new ArrayDeque<>();
  private final List<byte[]> passedOver = new ArrayList<>();
  private @Nullable ShardScan scan;

  private ShardRows(
      StorageTransaction transaction,
      ValueRoom room,
      RelationDescriptor relation,
      Fragment fragment,
      List<BoundExpression> left,
      @Nullable GroupStates groups) {
    this.transaction = transaction;
    this.room = room;
    this.relation = relation;
    this.fragment = fragment;
    this.bytes = fragment.toBytes();
    this.left = left;
    this.groups = groups;
  }

  /// @param index must cover all columns that the access uses
  static ShardRows of(
      StorageTransaction transaction,
      EntryLayout index,
      TableAccess access,
      ShardWork work,
      EvaluationContext context) {
    ShardRows rows = of(transaction, index, access, work, true, context);
    // Large constants can make a fragment exceed the limit.
    return rows.bytes.length <= FRAGMENT_BYTES_MAX
        ? rows
        : of(transaction, index, access, ShardWork.NONE, false, context);
  }

  /// @param checks whether any predicates are pushed down
  private static ShardRows of(
      StorageTransaction transaction,
      EntryLayout index,
      TableAccess access,
      ShardWork work,
      boolean checks,
      EvaluationContext context) {
    GroupStates states = work.groups();
    int columns = index.table().columns().size();
    List<BoundExpression> sent = new ArrayList<>();
    List<BoundExpression> left = new ArrayList<>();
    // The pushed predicates in the form that the router would evaluate.
    List<BoundExpression> originals = new ArrayList<>();
    for (BoundExpression condition : access.conditions()) {
      BoundExpression folded = Folding.fold(condition, context);
      BoundExpression answered = KnownSubqueries.answered(folded, context);
      // Shards evaluate nothing that can fail ahead of a guard that only the router can check.
      if (checks
          && (work.samples()
              || (ExpressionCodec.writes(answered, columns)
                  && (left.isEmpty() || !Fallibility.dependsOnRow(folded))))) {
        sent.add(answered);
        originals.add(folded);
        continue;
      }
      left.add(folded);
      if (!Fallibility.dependsOnRow(folded)) {
        for (int i = sent.size() - 1; i >= 0; i--) {
          if (Fallibility.dependsOnRow(originals.get(i))) {
            sent.remove(i);
            left.add(originals.remove(i));
          }
        }
      }
    }
    Fragment.Groups groups = states == null || !left.isEmpty() ? null : groups(states, context);
    Set<Integer> returned = new HashSet<>(access.columns());
    left.forEach(condition -> BoundTrees.addColumns(condition, returned));
    Fragment fragment =
        new Fragment(
            index.table(),
            index.index().number(),
            sent,
            groups == null ? returned.stream().sorted().toList() : List.of(),
            groups,
            left.isEmpty() ? ranking(work.ranking(), columns, context) : null,
            // The router may drop rows, and a whole batch costs less than a further page.
            Math.clamp(access.rowsMax(), sent.isEmpty() ? Batch.ROWS : 1, Integer.MAX_VALUE));
    return new ShardRows(
        transaction,
        context.room(),
        access.relation(),
        fragment,
        left,
        groups == null ? null : states);
  }

  /// Returns the top-N in a form that shards can evaluate; null if it cannot be pushed down.
  private static @Nullable Ranking ranking(
      @Nullable Ranking ranking, int columns, EvaluationContext context) {
    if (ranking == null) {
      return null;
    }
    Ranking folded =
        ranking.with(key -> KnownSubqueries.answered(Folding.fold(key, context), context));
    return folded.expressions().stream()
            .allMatch(key ->
                Partials.isModest(key)
                    && StateCodec.writes(key.type())
                    && ExpressionCodec.writes(key, columns))
        ? folded
        : null;
  }

  /// Returns the partial aggregation for the shards; null if it cannot be pushed down.
  static Fragment.@Nullable Groups groups(GroupStates states, EvaluationContext context) {
    List<BoundExpression> keys = new ArrayList<>();
    for (BoundExpression key : states.keys()) {
      BoundExpression folded = Folding.fold(key, context);
      if (!Partials.isModest(folded)
          || !StateCodec.writes(key.type())
          || !ExpressionCodec.writes(folded, Integer.MAX_VALUE)) {
        return null;
      }
      keys.add(folded);
    }
    List<BoundExpression.Aggregate> aggregates = new ArrayList<>();
    for (BoundExpression.Aggregate aggregate : states.aggregates()) {
      BoundExpression.Aggregate folded =
          (BoundExpression.Aggregate) Folding.fold(aggregate, context);
      if (!Partials.exist(folded)) {
        return null;
      }
      aggregates.add(folded);
    }
    return new Fragment.Groups(keys, aggregates);
  }

  /// Starts to scan a range in which the transaction has not written.
  void begin(KeyRange range, ScanCounter counter) {
    scan = transaction.scanAtShards(range.start(), range.toBefore(), range.part(), bytes);
    scan.onPage(counter::evaluated);
  }

  /// Starts to scan ascending ranges. All keys from the first range to the last count as read, and
  /// the transaction must not have written any of them. Rows between the ranges may be returned
  /// too.
  void begin(List<KeyRange> ranges, ScanCounter counter) {
    scan =
        transaction.scanAtShards(
            ranges.getFirst().start(),
            ranges.getLast().toBefore(),
            null,
            new MultiRangeFragment(ranges, bytes).toBytes());
    scan.onPage(counter::evaluated);
  }

  /// Returns full-width rows, on which the {@link #left} predicates have not been checked. Returns
  /// null at the end of the range, or if no scan is in progress.
  @Override
  public @Nullable Batch next() {
    ShardScan running = scan;
    while (running != null && ready.isEmpty()) {
      byte[] output = running.next();
      if (output == null) {
        running.close();
        scan = null;
        return null;
      }
      room.paged(output.length);
      ByteSource evaluated = FragmentOutput.open(output, passedOver::add);
      if (groups != null) {
        FragmentOutput.groups(evaluated, groups);
      } else {
        ready.addAll(FragmentOutput.rows(fragment, evaluated));
      }
    }
    return ready.isEmpty() ? null : widened(ready.remove());
  }

  /// Returns and clears the keys of the rows that the shards skipped because they have out-of-line
  /// values.
  List<byte[]> passedOver() {
    List<byte[]> keys = List.copyOf(passedOver);
    passedOver.clear();
    return keys;
  }

  private Batch widened(Batch rows) {
    int width = relation.columns().size();
    List<Vector> columns = new ArrayList<>(width);
    int at = 0;
    for (int i = 0; i < width; i++) {
      if (at < fragment.columns().size() && fragment.columns().get(at) == i) {
        columns.add(rows.columns().get(at++));
      } else {
        columns.add(Vector.repeat(relation.columns().get(i).type().carrier(), null, rows.size()));
      }
    }
    return new Batch(rows.size(), columns);
  }

  /// Returns the residual predicates, which the router has to check.
  List<BoundExpression> left() {
    return left;
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
    }
  }
}
