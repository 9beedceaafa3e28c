package io.halcyon.sql.execute;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.Parts;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Joins each batch of the left with rows of the right that are held in a hash table; without keys
/// every row is a candidate. If the right has no room in memory, both sides go to disk first. Owned
/// by one thread.
///
/// An inner join does not trust estimates: while it takes in a long right it reads ahead in the
/// left, and if that ends first the two change roles ({@link ReversedJoin}).
///
/// The right is asked for once, or, as long as that is better ({@link Lookup}), for what each batch
/// of the left needs.
final class HashJoin implements BatchSource {
  /// What a hash table takes for each row, besides the row.
  static final int ENTRY_BYTES = 96;

  /// The left is read ahead so that the right has at most so many times its rows.
  private static final int LEAD = 4;

  /// Gives the rows of the right for a batch of the left.
  interface Inner extends Function<Batch, BatchSource> {}

  /// Gives the rows of the right that a batch of the left needs. The join then keeps no rows of the
  /// right alone.
  ///
  /// @param rowsMax after so many left rows, all of the right is read instead
  record Lookup(Inner inner, long rowsMax) {}

  private final JoinSpec spec;
  private BatchSource left;
  private final Inner inner;
  private final @Nullable Lookup lookup;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  private @Nullable BatchSource right;
  // Whether the table has only what a batch needs.
  private boolean partial;
  private long lookedUp;
  private @Nullable JoinTable table;
  // The batch of the left under way.
  private @Nullable Batch rows;
  private boolean over;
  // What goes on in the place of this: on disk, or with the roles changed.
  private @Nullable BatchSource instead;

  /// @param lookup null to read all of the right at once
  HashJoin(
      JoinSpec spec,
      BatchSource left,
      Inner inner,
      @Nullable Lookup lookup,
      EvaluationContext context,
      OperatorMemory memory) {
    this.spec = spec;
    this.left = left;
    this.inner = inner;
    this.lookup = lookup;
    this.context = context;
    this.memory = memory;
  }

  @Override
  public @Nullable Batch next() {
    while (instead == null && !over) {
      Batch now = rows;
      if (now == null) {
        Batch last = begin(left.next());
        if (last != null) {
          return last;
        }
        continue;
      }
      JoinTable with = Objects.requireNonNull(table);
      Batch pairs = with.pairs();
      if (pairs == null) {
        rows = null;
        pairs = spec.rest(now, with.found());
      }
      if (pairs.size() > 0) {
        return pairs;
      }
    }
    BatchSource rest = instead;
    Batch more = rest == null ? null : rest.next();
    if (more == null) {
      table = null;
      memory.close();
    }
    return more;
  }

  /// Begins with a batch of the left.
  ///
  /// @param batch null if there are no more
  /// @return what is left over of the right when the left has ended, if anything is
  private @Nullable Batch begin(@Nullable Batch batch) {
    JoinTable with = table;
    if ((batch != null || spec.keepsRight()) && (with == null || partial)) {
      with = table(batch);
      table = with;
      if (with == null) {
        return null;
      }
    }
    if (batch == null) {
      over = true;
      return with == null ? null : with.unmatched();
    }
    Objects.requireNonNull(with).begin(batch);
    rows = batch;
    return null;
  }

  /// Returns the rows of the right that a batch needs, or all; null if the join goes on in another
  /// way.
  private @Nullable JoinTable table(@Nullable Batch batch) {
    Lookup by = lookup;
    if (by == null || batch == null || lookedUp >= by.rowsMax()) {
      partial = false;
      return build(batch);
    }
    partial = true;
    lookedUp += batch.size();
    return new JoinTable(
        spec, Sources.whole(by.inner().apply(batch), spec.rightColumns()), context);
  }

  /// Takes in the right; returns null if the join goes on in another way.
  private @Nullable JoinTable build(@Nullable Batch first) {
    BatchSource rights = inner.apply(first == null ? Batches.nulls(spec.leftColumns(), 0) : first);
    right = rights;
    boolean canSpill =
        memory.canSpill(types(spec.leftColumns())) && memory.canSpill(types(spec.rightColumns()));
    List<Batch> kept = new ArrayList<>();
    List<Batch> ahead = new ArrayList<>();
    long rightRows = 0;
    long leftRows = first == null ? 0 : first.size();
    boolean reversible = spec.kind() == JoinKind.INNER && !spec.leftKeys().isEmpty();
    for (Batch batch = rights.next(); batch != null; batch = rights.next()) {
      kept.add(batch);
      rightRows += batch.size();
      if (!memory.offer(batch, spec.entryBytes())) {
        if (canSpill) {
          left = Sources.concat(ahead, left);
          spill(kept, rights, first);
          return null;
        }
        memory.keep(batch);
      }
      while (reversible && first != null && rightRows > LEAD * Math.max(leftRows, Batch.ROWS)) {
        Batch more = left.next();
        if (more == null) {
          ahead.addFirst(first);
          instead = new ReversedJoin(spec, ahead, Sources.concat(kept, rights), context);
          return null;
        }
        ahead.add(more);
        leftRows += more.size();
        reversible = memory.offer(more, 0);
      }
    }
    left = Sources.concat(ahead, left);
    rights.close();
    Batch whole =
        kept.isEmpty()
            ? Batches.nulls(spec.rightColumns(), 0)
            : Batches.concat(kept, spec.rightColumns());
    return new JoinTable(spec, whole, context);
  }

  /// Goes on by way of the disk. Rows without keys cannot be parted, nor can those that were parted
  /// in vain.
  ///
  /// @param kept what was taken of the right
  /// @param first what was taken of the left
  private void spill(List<Batch> kept, BatchSource rights, @Nullable Batch first) {
    BatchSource lefts = first == null ? left : Sources.concat(List.of(first), left);
    instead =
        spec.leftKeys().isEmpty() || memory.level() >= Parts.LEVELS_MAX
            ? new ChunkedJoin(spec, lefts, kept, rights, context, memory)
            : new PartedJoin(spec, context, memory).of(lefts, Sources.concat(kept, rights));
  }

  static List<SqlType> types(List<OutputColumn> columns) {
    return columns.stream().map(OutputColumn::type).toList();
  }

  @Override
  public void close() {
    left.close();
    BatchSource rights = right;
    if (rights != null) {
      rights.close();
    }
    BatchSource rest = instead;
    if (rest != null) {
      rest.close();
    }
    over = true;
    table = null;
    memory.close();
  }
}
