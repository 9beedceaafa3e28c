package io.halcyon.sql.execute.join;

import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SpillPartitions;
import io.halcyon.sql.plan.logical.JoinKind;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A hash join that builds a table of the right input and probes it with each batch of the left.
/// Without keys, every row is a candidate. If the right input does not fit in memory, both inputs
/// spill to disk first. Owned by one thread.
///
/// An inner join does not trust estimates. While it builds from a long right input, it reads ahead
/// in the left. If the left ends first, the two swap roles ({@link ReversedHashJoin}).
///
/// The right input is normally read once. With a {@link Lookup}, only the matches of each left
/// batch are read, for as long as that is cheaper.
public final class HashJoin implements BatchSource {
  /// The hash table's memory overhead for each row.
  static final int ENTRY_BYTES = 96;

  /// The left input is read ahead so that the right has at most this many times as many rows.
  private static final int LEAD = 4;

  /// Opens the right input for a batch of the left.
  public interface Inner extends Function<Batch, BatchSource> {}

  /// Reads only the right rows that a left batch can match. The join must not return unmatched
  /// right rows.
  ///
  /// @param rowsMax the number of left rows after which the whole right input is read instead
  public record Lookup(Inner inner, long rowsMax) {}

  private final JoinSpec spec;
  private BatchSource left;
  private final Inner inner;
  private final @Nullable Lookup lookup;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  private @Nullable KeptJoinTable shared;
  private @Nullable BatchSource right;
  // Whether the hash table holds only the matches of one left batch.
  private boolean partial;
  private long lookedUp;
  private @Nullable JoinTable table;
  // The current left batch.
  private @Nullable Batch leftBatch;
  private boolean finished;
  // The operator that has replaced this one: a spilling join or a reversed join.
  private @Nullable BatchSource replacement;

  /// @param lookup null to read the whole right input at once
  public HashJoin(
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

  /// Makes the join share its hash table with those of other rounds, which have the same right
  /// rows. The join must not return unmatched right rows.
  public HashJoin sharing(@Nullable KeptJoinTable kept) {
    shared = kept;
    return this;
  }

  @Override
  public @Nullable Batch next() {
    while (replacement == null && !finished) {
      Batch current = leftBatch;
      if (current == null) {
        Batch last = begin(left.next());
        if (last != null) {
          return last;
        }
        continue;
      }
      JoinTable hashTable = Objects.requireNonNull(table);
      Batch pairs = hashTable.pairs();
      if (pairs == null) {
        leftBatch = null;
        pairs = spec.leftRowsAfterProbe(current, hashTable.found());
      }
      if (pairs.size() > 0) {
        return pairs;
      }
    }
    BatchSource rest = replacement;
    Batch more = rest == null ? null : rest.next();
    if (more == null) {
      table = null;
      memory.close();
    }
    return more;
  }

  /// Starts to probe with a left batch.
  ///
  /// @param batch null if the left input has ended
  /// @return the unmatched right rows once the left input has ended; null if there are none to
  ///   return
  private @Nullable Batch begin(@Nullable Batch batch) {
    JoinTable hashTable = table;
    if ((batch != null || spec.keepsRight()) && (hashTable == null || partial)) {
      hashTable = table(batch);
      table = hashTable;
      if (hashTable == null) {
        return null;
      }
    }
    if (batch == null) {
      finished = true;
      return hashTable == null ? null : hashTable.unmatched();
    }
    Objects.requireNonNull(hashTable).begin(batch);
    leftBatch = batch;
    return null;
  }

  /// Returns a hash table of the right rows that a batch needs, or of all right rows. Returns null
  /// if another operator has taken over.
  private @Nullable JoinTable table(@Nullable Batch batch) {
    Lookup by = lookup;
    if (by == null || batch == null || lookedUp >= by.rowsMax()) {
      partial = false;
      JoinTable kept = shared == null ? null : shared.table();
      return kept == null ? build(batch) : kept;
    }
    partial = true;
    lookedUp += batch.size();
    return new JoinTable(
        spec, BatchSources.readAsOneBatch(by.inner().apply(batch), spec.rightColumns()), context);
  }

  /// Builds the hash table from the whole right input. Returns null if another operator has taken
  /// over.
  private @Nullable JoinTable build(@Nullable Batch first) {
    BatchSource rights = inner.apply(first == null ? Batches.nulls(spec.leftColumns(), 0) : first);
    right = rights;
    boolean canSpill =
        memory.canSpill(BatchSources.types(spec.leftColumns()))
            && memory.canSpill(BatchSources.types(spec.rightColumns()));
    List<Batch> kept = new ArrayList<>();
    List<Batch> ahead = new ArrayList<>();
    long rightRows = 0;
    long leftRows = first == null ? 0 : first.size();
    boolean reversible =
        shared == null && spec.kind() == JoinKind.INNER && !spec.leftKeys().isEmpty();
    for (Batch batch = rights.next(); batch != null; batch = rights.next()) {
      kept.add(batch);
      rightRows += batch.size();
      if (!memory.offer(batch, spec.entryBytes())) {
        if (canSpill) {
          left = BatchSources.concat(ahead, left);
          spill(kept, rights, first);
          return null;
        }
        memory.keep(batch);
      }
      while (reversible && first != null && rightRows > LEAD * Math.max(leftRows, Batch.ROWS)) {
        Batch more = left.next();
        if (more == null) {
          ahead.addFirst(first);
          replacement =
              new ReversedHashJoin(spec, ahead, BatchSources.concat(kept, rights), context);
          return null;
        }
        ahead.add(more);
        leftRows += more.size();
        reversible = memory.offer(more, 0);
      }
    }
    left = BatchSources.concat(ahead, left);
    rights.close();
    Batch whole =
        kept.isEmpty()
            ? Batches.nulls(spec.rightColumns(), 0)
            : Batches.concat(kept, spec.rightColumns());
    JoinTable built = new JoinTable(spec, whole, context);
    if (shared != null) {
      shared.offer(built, whole, spec.entryBytes());
    }
    return built;
  }

  /// Switches to a spilling join. A block nested loop is used if there are no keys, or if repeated
  /// partitioning has not made the rows fit.
  ///
  /// @param kept the right rows read so far
  /// @param first the left batch read so far
  private void spill(List<Batch> kept, BatchSource rights, @Nullable Batch first) {
    BatchSource lefts = first == null ? left : BatchSources.concat(List.of(first), left);
    replacement =
        spec.leftKeys().isEmpty() || memory.level() >= SpillPartitions.LEVELS_MAX
            ? new BlockNestedLoopJoin(spec, lefts, kept, rights, context, memory)
            : new GraceHashJoin(spec, context, memory)
                .open(lefts, BatchSources.concat(kept, rights));
  }

  @Override
  public void close() {
    left.close();
    BatchSource rights = right;
    if (rights != null) {
      rights.close();
    }
    BatchSource rest = replacement;
    if (rest != null) {
      rest.close();
    }
    finished = true;
    table = null;
    memory.close();
  }
}
