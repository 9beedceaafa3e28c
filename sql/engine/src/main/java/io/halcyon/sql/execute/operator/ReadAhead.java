package io.halcyon.sql.execute.operator;

import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Buffers a short left input of a join completely before returning any of it, so that a runtime
/// filter can be built from it. Owned by one thread.

public final class ReadAhead implements BatchSource {
  /// The buffer uses at most the statement's memory divided by this, because it is only an
  /// optimization.
  private static final int MEMORY_PART = 4;

  private final BatchSource input;
  private final long rowsMax;
  private final long bytesMax;
  private final OperatorMemory memory;
  private final Deque<Batch> buffered = new ArrayDeque<>();
  private boolean begun;
  private boolean complete;

  public ReadAhead(BatchSource input, long rowsMax, MemoryBudget budget) {
    this.input = input;
    this.rowsMax = rowsMax;
    this.bytesMax = budget.bytesMax() / MEMORY_PART;
    this.memory = budget.operator(_ -> {});
  }

  @Override
  public @Nullable Batch next() {
    if (!begun) {
      begun = true;
      fill();
    }
    Batch rows = buffered.poll();
    if (buffered.isEmpty()) {
      memory.release();
    }
    return rows != null || complete ? rows : input.next();
  }

  private void fill() {
    long rows = 0;
    long bytes = 0;
    for (Batch batch = input.next(); batch != null; batch = input.next()) {
      buffered.add(batch);
      long size = SizeEstimator.of(batch);
      rows += batch.size();
      bytes += size;
      if (rows > rowsMax || bytes > bytesMax || !memory.offer(size)) {
        return;
      }
    }
    complete = true;
  }

  /// Returns whether the whole input was buffered.
  public boolean isComplete() {
    return complete;
  }

  /// Returns the one batch that has been consumed, followed by the buffered batches.
  public List<Batch> rowsFrom(Batch first) {
    return Stream.concat(Stream.of(first), buffered.stream()).toList();
  }

  @Override
  public void close() {
    buffered.clear();
    memory.close();
    input.close();
  }
}
