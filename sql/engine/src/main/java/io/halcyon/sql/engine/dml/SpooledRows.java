package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.Spool;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Buffers the rows that DML reads before it writes, or returns afterwards, in memory or in a spill
/// file. Rows are read back in their original batches, because the batch size determines round
/// trips and locks. Owned by the session's thread.
final class SpooledRows implements AutoCloseable {
  /// More rows are spilled even if memory is available, because copying them would lengthen garbage
  /// collection pauses.
  private static final int IN_MEMORY_MAX = 100_000;

  private final List<OutputColumn> columns;
  private final Spool spool;
  private final List<Integer> sizes = new ArrayList<>();
  private long count;

  SpooledRows(List<OutputColumn> columns, Executor executor) {
    this.columns = columns;
    this.spool = new Spool(Lists.map(columns, OutputColumn::type), executor.spillableMemory());
  }

  /// Spools all rows of a query.
  ///
  /// @param progress receives the number of rows so far
  static SpooledRows of(
      BoundQuery query, Executor executor, EvaluationContext context, LongConsumer progress) {
    SpooledRows all = new SpooledRows(query.columns(), executor);
    try (BatchSource source = executor.open(query, context)) {
      for (Batch rows = source.next(); rows != null; rows = source.next()) {
        all.add(rows);
        progress.accept(all.count);
      }
    }
    return all;
  }

  /// Adds rows. Must not be called once reading has begun.
  void add(Batch rows) {
    if (rows.size() > 0) {
      if (count > IN_MEMORY_MAX) {
        var _ = spool.spill();
      }
      spool.add(rows);
      sizes.add(rows.size());
      count += rows.size();
    }
  }

  /// Returns all rows. May be called repeatedly.
  BatchSource read() {
    BatchSource frames = spool.read();
    Iterator<Integer> left = sizes.iterator();
    return new BatchSource() {
      @Override
      public @Nullable Batch next() {
        return left.hasNext() ? take(frames, left.next()) : null;
      }

      @Override
      public void close() {
        frames.close();
      }
    };
  }

  private @Nullable Batch take(BatchSource frames, int size) {
    List<Batch> parts = new ArrayList<>(1);
    for (int rows = 0; rows < size; rows += parts.getLast().size()) {
      Batch frame = frames.next();
      if (frame == null) {
        return null; // the spool was closed
      }
      parts.add(frame);
    }
    return parts.size() == 1 ? parts.getFirst() : Batches.concat(parts, columns);
  }

  /// Returns all rows, for the last time: closing them closes the spool.
  BatchSource consume() {
    BatchSource all = read();
    return new BatchSource() {
      @Override
      public @Nullable Batch next() {
        return all.next();
      }

      @Override
      public void close() {
        all.close();
        spool.close();
      }
    };
  }

  @Override
  public void close() {

    spool.close();
  }
}
