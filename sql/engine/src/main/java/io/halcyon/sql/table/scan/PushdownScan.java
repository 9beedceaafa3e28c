package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.context.RecordedInputs;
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
import io.halcyon.sql.fragment.ZoneInliner;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.WritePage;
import io.halcyon.sql.storage.WritePage.Write;
import io.halcyon.sql.text.Trigrams;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Pushes the scan of the remainder of long ranges down to the shards. The shards evaluate the
/// pushable predicates and the projection. If all predicates are pushed down, they also evaluate
/// partial aggregates or a top-N.
///
/// The shards skip the keys that the transaction has written, and the caller evaluates {@linkplain
/// #nextOwnRows its own rows}. A range with many such keys is scanned in segments. Owned by one
/// thread.
final class PushdownScan implements BatchSource {
  /// Half of the maximum size of an operation.
  static final int FRAGMENT_BYTES_MAX = 2 << 20;

  /// Limit the own writes in one segment of a range, because each request for a page repeats them.
  static final int SEGMENT_WRITES_MAX = 16 * Batch.ROWS;

  static final int SEGMENT_BYTES_MAX = 1 << 20;

  private static final Function SIMILARITY =
      Objects.requireNonNull(Functions.exact("similarity", List.of(Types.TEXT, Types.TEXT)));
  private static final Function AT_LEAST =
      Objects.requireNonNull(Functions.exact("float48ge", List.of(Types.FLOAT4, Types.FLOAT8)));

  private final ScanAccess transaction;
  private final ExpressionMemory expressionMemory;
  private final RecordedInputs inputs;
  private final RelationDescriptor relation;
  private final Fragment fragment;
  private final byte[] bytes;
  private final List<BoundExpression> residual;
  private final @Nullable GroupStates groups;
  private final Deque<Batch> ready = new ArrayDeque<>();
  private final List<byte[]> skippedKeys = new ArrayList<>();
  private @Nullable ShardScan scan;
  private ScanCounter counter = ScanCounter.NONE;
  private List<KeyRange> ranges = List.of();
  // The keys after the current segment; null if there are none.
  private @Nullable KeyRange rest;
  // Segments start small and grow, because the consumer may stop early.
  private int segmentWrites = Batch.ROWS;
  private EntrySource.@Nullable Page ownRows;

  private PushdownScan(
      ScanAccess transaction,
      EvaluationContext context,
      RelationDescriptor relation,
      Fragment fragment,
      List<BoundExpression> residual,
      @Nullable GroupStates groups) {
    this.transaction = transaction;
    this.expressionMemory = context.expressionMemory();
    this.inputs = context.session().services().inputs();
    this.relation = relation;
    this.fragment = fragment;
    this.bytes = fragment.toBytes();
    this.residual = residual;
    this.groups = groups;
  }

  /// @param index must cover all columns that the access uses
  static PushdownScan of(
      ScanAccess transaction,
      EntryLayout index,
      TableAccess access,
      PushdownSpec pushdown,
      EvaluationContext context) {
    PushdownScan rows = of(transaction, index, access, pushdown, true, context);
    // Large constants can make a fragment exceed the limit.
    return rows.bytes.length <= FRAGMENT_BYTES_MAX
        ? rows
        : of(transaction, index, access, PushdownSpec.NONE, false, context);
  }

  /// @param pushesPredicates whether any predicates are pushed down
  private static PushdownScan of(
      ScanAccess transaction,
      EntryLayout index,
      TableAccess access,
      PushdownSpec pushdown,
      boolean pushesPredicates,
      EvaluationContext context) {
    GroupStates states = pushdown.groups();
    int columns = index.table().columns().size();
    List<BoundExpression> pushed = new ArrayList<>();
    List<BoundExpression> residual = new ArrayList<>();
    // The pushed predicates in the form that the router would evaluate.
    List<BoundExpression> originals = new ArrayList<>();
    for (BoundExpression condition : access.conditions()) {
      BoundExpression folded = Folding.fold(condition, context);
      BoundExpression zoned = withZone(SubqueryResultInliner.inline(folded, context), context);
      BoundExpression inlined = withConfigurations(withThresholds(zoned, context), context);
      // Shards evaluate nothing that can fail ahead of a guard that only the router can check.
      if (pushesPredicates
          && ExpressionCodec.writes(inlined, columns)
          && (residual.isEmpty() || !Fallibility.dependsOnRow(folded))) {
        pushed.add(inlined);
        originals.add(folded);
        continue;
      }
      residual.add(folded);
      if (!Fallibility.dependsOnRow(folded)) {
        for (int i = pushed.size() - 1; i >= 0; i--) {
          if (Fallibility.dependsOnRow(originals.get(i))) {
            pushed.remove(i);
            residual.add(originals.remove(i));
          }
        }
      }
    }
    Fragment.Groups groups = states == null || !residual.isEmpty() ? null : groups(states, context);
    Set<Integer> returned = new HashSet<>(access.columns());
    residual.forEach(condition -> BoundTrees.addColumns(condition, returned));
    Fragment fragment =
        new Fragment(
            index.table(),
            index.index().number(),
            pushed,
            groups == null ? returned.stream().sorted().toList() : List.of(),
            groups,
            residual.isEmpty() ? ranking(pushdown, columns, context) : null,
            // The router may drop rows, and a whole batch costs less than a further page.
            Math.clamp(access.rowsMax(), pushed.isEmpty() ? Batch.ROWS : 1, Integer.MAX_VALUE));
    return new PushdownScan(
        transaction,
        context,
        access.relation(),
        fragment,
        residual,
        groups == null ? null : states);
  }

  /// Replaces the similarity operator with a comparison, because shards have no settings.
  private static BoundExpression withThresholds(
      BoundExpression expression, EvaluationContext context) {
    BoundExpression replaced =
        BoundTrees.replaceChildren(expression, child -> withThresholds(child, context));
    if (!(replaced instanceof BoundExpression.Call call)
        || !call.function().implementation().equals("similarity_op")
        || Functions.find(call.function().id()) == null) {
      return replaced;
    }
    BoundExpression similarity =
        new BoundExpression.Call(call.at(), SIMILARITY, Types.FLOAT4, -1, call.arguments(), false);
    BoundExpression threshold =
        new BoundExpression.Constant(
            call.at(), Types.FLOAT8, -1, Trigrams.threshold(context.session()));
    return new BoundExpression.Call(
        call.at(), AT_LEAST, Types.BOOL, -1, List.of(similarity, threshold), false);
  }

  private static BoundExpression withZone(BoundExpression expression, EvaluationContext context) {
    return ZoneInliner.inline(expression, context.session().zone());
  }

  /// Replaces user-defined text search configurations with their definitions, because shards have
  /// no catalog.
  private static BoundExpression withConfigurations(
      BoundExpression expression, EvaluationContext context) {
    if (!SearchObjects.mayNeedCatalog(expression)) {
      return expression;
    }
    BoundExpression replaced =
        BoundTrees.replaceChildren(expression, child -> withConfigurations(child, context));
    CatalogView view = context.session().services().lastCatalogView();
    if (view == null
        || !(replaced instanceof BoundExpression.Call call)
        || !SearchObjects.needsCatalog(call)) {
      return replaced;
    }
    List<BoundExpression> arguments = new ArrayList<>(call.arguments());
    if (!view.snapshot().customObjects().hasSearchObjects()) {
      // Every value names a built-in object, which shards know by its OID.
      arguments.set(0, new BoundExpression.Relabel(call.at(), Types.OID, -1, arguments.getFirst()));
    } else if (call.function().implementation().contains("_byid")
        && arguments.getFirst() instanceof BoundExpression.Constant(_, _, _, Long oid)) {
      String definition = SearchObjects.of(view).compiled(oid).encoded();
      arguments.set(0, new BoundExpression.Constant(call.at(), Types.TEXT, -1, definition));
    }
    return new BoundExpression.Call(
        call.at(), call.function(), call.type(), call.modifier(), arguments, call.variadicArray());
  }

  /// Returns the top-N in a form that shards can evaluate; null if it cannot be pushed down.
  private static @Nullable TopN ranking(
      PushdownSpec pushdown, int columns, EvaluationContext context) {
    TopN topN = pushdown.topN();
    if (topN == null) {
      return null;
    }
    TopN folded =
        topN.with(key ->
            SubqueryResultInliner.inline(withZone(Folding.fold(key, context), context), context));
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
      BoundExpression folded = withZone(Folding.fold(key, context), context);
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
          (BoundExpression.Aggregate) withZone(Folding.fold(aggregate, context), context);
      if (!Partials.exist(folded)) {
        return null;
      }
      aggregates.add(folded);
    }
    return new Fragment.Groups(keys, aggregates);
  }

  /// Starts to scan ascending ranges. All keys from the first range to the last count as read. Rows
  /// between the ranges may be returned too.
  void begin(List<KeyRange> wanted, ScanCounter scanCounter) {
    ranges = wanted;
    counter = scanCounter;
    KeyRange first = wanted.getFirst();
    beginSegment(
        wanted.size() == 1 ? first : new KeyRange(first.start(), wanted.getLast().end(), null));
  }

  private void beginSegment(KeyRange unread) {
    WritePage page = transaction.writesIn(unread, segmentWrites, SEGMENT_BYTES_MAX);
    segmentWrites = Math.min(SEGMENT_WRITES_MAX, 4 * segmentWrites);
    byte[] next = page.next();
    rest = next == null ? null : unread.between(next, unread.toBefore());
    List<Write> skipped = new ArrayList<>();
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    for (Write write : page.writes()) {
      skipped.add(new Write(write.key(), null));
      if (write.value() != null
          && (ranges.size() == 1 || Lists.any(ranges, range -> range.contains(write.key())))) {
        keys.add(write.key());
        values.add(write.value());
      }
    }
    ownRows = keys.isEmpty() ? null : new EntrySource.Page(keys, values, null);
    scan =
        transaction.scanAtShards(
            List.of(next == null ? unread : unread.between(unread.start(), next)),
            ranges.size() == 1 ? bytes : new MultiRangeFragment(ranges, bytes).toBytes(),
            skipped);
    scan.onPage(counter::evaluated);
    // The rows of one shard come in key order, wherever its pages end.
    if (!ShardLookup.isOnOneShard(unread)) {
      scan.repeatPages(inputs.nextScan());
    }
  }

  /// Returns whether all rows were returned, or no scan has begun.
  boolean isFinished() {
    return scan == null && ownRows == null && rest == null;
  }

  /// Returns a page of the entries that the transaction has written in the segment that the shards
  /// have just finished; null if none is due. No predicate has been checked on them.
  EntrySource.@Nullable Page nextOwnRows() {
    EntrySource.Page all = ownRows;
    if (all == null || scan != null) {
      return null;
    }
    int count = Math.min(Batch.ROWS, all.keys().size());
    ownRows = all.after(count);
    counter.read(count);
    return all.first(count);
  }

  /// Returns full-width rows, on which the {@link #residual} predicates have not been checked.
  /// Returns null if the scan is finished, or {@linkplain #nextOwnRows own rows} are due.
  @Override
  public @Nullable Batch next() {
    while (ready.isEmpty()) {
      ShardScan running = scan;
      if (running == null) {
        if (ownRows != null || rest == null) {
          return null;
        }
        beginSegment(rest);
        continue;
      }
      byte[] output = running.next();
      if (output == null) {
        running.close();
        scan = null;
        continue;
      }
      ready.addAll(decode(output));
    }
    return ready.remove();
  }

  Fragment fragment() {
    return fragment;
  }

  /// Returns the full-width rows of a page of the {@link #fragment}, or merges its groups.
  List<Batch> decode(byte[] output) {
    expressionMemory.onPageRead(output.length);
    ByteSource evaluated = FragmentOutput.open(output, skippedKeys::add);
    if (groups == null) {
      return Lists.map(FragmentOutput.rows(fragment, evaluated), this::widened);
    }
    FragmentOutput.groups(evaluated, groups);
    return List.of();
  }

  /// Returns and clears the keys of the rows that the shards skipped, such as those with
  /// out-of-line values.
  List<byte[]> skippedKeys() {
    List<byte[]> keys = List.copyOf(skippedKeys);
    skippedKeys.clear();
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
        columns.add(
            Vector.repeat(relation.columns().get(i).type().physicalType(), null, rows.size()));
      }
    }
    return new Batch(rows.size(), columns);
  }

  /// Returns the residual predicates, which the router has to check.
  List<BoundExpression> residual() {
    return residual;
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
    }
  }
}
