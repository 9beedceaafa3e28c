package io.halcyon.sql.execute;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.Spool;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows of `WITH RECURSIVE` (PostgreSQL's documentation, 7.8.2.1). A round is run when those of
/// the last one have been taken, so that `LIMIT` ends a recursion which has no end. Two rounds are
/// kept, on disk if need be; without `ALL` also every row so far, in memory. Owned by one thread.
final class RecursionSource implements BatchSource {
  private static final int FEW_BYTES = 256 << 10;

  private final BoundQuery.Recursion recursion;
  private final Supplier<BatchSource> start;
  private final Step step;
  private final List<SqlType> types;
  private final Set<GroupKey> seen = new HashSet<>();
  private final OperatorMemory memory;
  private Spool round;
  private Spool spare;
  private @Nullable BatchSource left;

  /// Makes a round's rows of those of the one before.
  interface Step {
    /// @param taker reads them to their end
    void run(Spool last, Consumer<BatchSource> taker);
  }

  RecursionSource(
      BoundQuery.Recursion recursion,
      Supplier<BatchSource> start,
      Step step,
      OperatorMemory memory) {
    this.recursion = recursion;
    this.start = start;
    this.step = step;
    this.types = HashJoin.types(recursion.columns());
    this.memory = memory;
    this.round = new Spool(types, memory.another());
    this.spare = new Spool(types, memory.another());
  }

  @Override
  public @Nullable Batch next() {
    if (left == null) {
      fill(start.get());
      left = round.read();
    }
    Batch rows = left.next();
    if (rows == null && !round.isEmpty()) {
      Spool last = round;
      round = spare;
      spare = last;
      step.run(last, this::fill);
      last.close();
      left = round.read();
      rows = left.next();
    }
    if (rows == null) {
      close();
    }
    return rows;
  }

  /// Copies few rows into one batch of their own size. They may share a larger one's memory, which
  /// who keeps the rounds' rows would keep.
  private void fill(BatchSource made) {
    try (BatchSource input = recursion.all() ? made : Sources.mapped(made, this::unseen)) {
      List<Batch> few = new ArrayList<>();
      int count = 0;
      long bytes = 0;
      for (Batch rows = input.next(); rows != null; rows = input.next()) {
        few.add(rows);
        count += rows.size();
        bytes += Footprint.of(rows);
        if (count > Batch.ROWS / 2 || bytes > FEW_BYTES) {
          round.add(Batches.copy(few, recursion.columns()));
          few.clear();
          count = 0;
          bytes = 0;
        }
      }
      if (count > 0) {
        round.add(Batches.copy(few, recursion.columns()));
      }
    }
  }

  private Batch unseen(Batch rows) {
    int[] kept = new int[rows.size()];
    int count = 0;
    for (int row = 0; row < rows.size(); row++) {
      @Nullable Object[] values = rows.row(row);
      if (seen.add(GroupKey.of(types, values))) {
        memory.keep(values, DistinctSource.ENTRY_BYTES);
        kept[count++] = row;
      }
    }
    return rows.select(kept, count);
  }

  @Override
  public void close() {
    left = Sources.of(List.of());
    round.close();
    spare.close();
    seen.clear();
    memory.close();
  }
}
