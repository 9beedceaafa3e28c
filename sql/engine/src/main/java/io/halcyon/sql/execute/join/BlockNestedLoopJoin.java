package io.halcyon.sql.execute.join;

import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SpillFile;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A block nested loop join, for inputs that cannot be hash-partitioned because there are no keys
/// or most keys are equal. It loads the right input in chunks that fit in memory, and scans the
/// spilled left input once for each chunk. Owned by one thread.
final class BlockNestedLoopJoin implements BatchSource {
  private final JoinSpec spec;
  private final BatchSource rights;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  private final SpillFile lefts;
  // The left rows that have matched in any chunk, by row number.
  private final BitSet matchedLeft = new BitSet();
  private List<Batch> chunk;
  private @Nullable JoinTable table;
  private @Nullable BatchSource leftScan;
  private @Nullable Batch leftBatch;
  // The number of left rows before the current batch.
  private int leftOffset;
  // Whether the right input is exhausted.
  private boolean rightExhausted;

  /// Spills the whole left input.
  ///
  /// @param first the right rows that are already in memory
  /// @param rights the remaining right rows
  BlockNestedLoopJoin(
      JoinSpec spec,
      BatchSource left,
      List<Batch> first,
      BatchSource rights,
      EvaluationContext context,
      OperatorMemory memory) {
    this.spec = spec;
    this.chunk = first;
    this.rights = rights;
    this.context = context;
    this.memory = memory;
    this.lefts = memory.file(BatchSources.types(spec.leftColumns()));
    try (left) {
      for (Batch batch = left.next(); batch != null; batch = left.next()) {
        lefts.write(batch);
      }
    }
  }

  @Override
  public @Nullable Batch next() {
    while (table != null || (!rightExhausted && nextChunk())) {
      JoinTable chunkTable = Objects.requireNonNull(table);
      Batch current = leftBatch;
      if (current == null) {
        current = Objects.requireNonNull(leftScan).next();
        if (current == null) {
          table = null;
          leftScan = null;
          Batch unmatched = chunkTable.unmatched();
          if (unmatched != null) {
            return unmatched;
          }
          continue;
        }
        chunkTable.begin(current);
        leftBatch = current;
      }
      Batch pairs = chunkTable.pairs();
      if (pairs == null) {
        int offset = leftOffset;
        chunkTable.found().stream().forEach(row -> matchedLeft.set(offset + row));
        leftOffset += current.size();
        leftBatch = null;
      } else if (pairs.size() > 0) {
        return pairs;
      }
    }
    return spec.emitsLeftAfterProbe() ? remainingLeftRows() : null;
  }

  /// Loads as many right rows as fit in memory, and at least one batch.
  private boolean nextChunk() {
    if (chunk.isEmpty()) {
      memory.release();
      boolean fits = true;
      while (fits) {
        Batch batch = rights.next();
        if (batch == null) {
          break;
        }
        chunk.add(batch);
        fits = memory.offer(batch, spec.entryBytes());
      }
    }
    leftOffset = 0;
    if (chunk.isEmpty()) {
      rightExhausted = true;
      return false;
    }
    table = new JoinTable(spec, Batches.concat(chunk, spec.rightColumns()), context);
    chunk = new ArrayList<>();
    leftScan = lefts.read();
    return true;
  }

  /// Returns the next left rows that an outer, semi or anti join emits after the last chunk.
  private @Nullable Batch remainingLeftRows() {
    BatchSource all = leftScan == null ? lefts.read() : leftScan;
    leftScan = all;
    for (Batch batch = all.next(); batch != null; batch = all.next()) {
      Batch unmatched =
          spec.leftRowsAfterProbe(batch, matchedLeft.get(leftOffset, leftOffset + batch.size()));
      leftOffset += batch.size();
      if (unmatched.size() > 0) {
        return unmatched;
      }
    }
    return null;
  }

  @Override
  public void close() {
    rights.close();
  }
}
