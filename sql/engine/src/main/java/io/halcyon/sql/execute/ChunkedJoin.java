package io.halcyon.sql.execute;

import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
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
final class ChunkedJoin implements BatchSource {
  private final JoinSpec spec;
  private final BatchSource rights;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  private final SpillFile lefts;
  // The left rows that have matched in any chunk, by row number.
  private final BitSet found = new BitSet();
  private List<Batch> chunk;
  private @Nullable JoinTable table;
  private @Nullable BatchSource passing;
  private @Nullable Batch rows;
  // The number of left rows before the current batch.
  private int before;
  // Whether the right input is exhausted.
  private boolean over;

  /// Spills the whole left input.
  ///
  /// @param first the right rows that are already in memory
  /// @param rights the remaining right rows
  ChunkedJoin(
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
    this.lefts = memory.file(HashJoin.types(spec.leftColumns()));
    try (left) {
      for (Batch batch = left.next(); batch != null; batch = left.next()) {
        lefts.write(batch);
      }
    }
  }

  @Override
  public @Nullable Batch next() {
    while (table != null || (!over && nextChunk())) {
      JoinTable with = Objects.requireNonNull(table);
      Batch now = rows;
      if (now == null) {
        now = Objects.requireNonNull(passing).next();
        if (now == null) {
          table = null;
          passing = null;
          Batch alone = with.unmatched();
          if (alone != null) {
            return alone;
          }
          continue;
        }
        with.begin(now);
        rows = now;
      }
      Batch pairs = with.pairs();
      if (pairs == null) {
        int offset = before;
        with.found().stream().forEach(row -> found.set(offset + row));
        before += now.size();
        rows = null;
      } else if (pairs.size() > 0) {
        return pairs;
      }
    }
    return spec.givesLeft() ? rest() : null;
  }

  /// Loads as many right rows as fit in memory, and at least one batch.
  private boolean nextChunk() {
    if (chunk.isEmpty()) {
      memory.release();
      boolean room = true;
      while (room) {
        Batch batch = rights.next();
        if (batch == null) {
          break;
        }
        chunk.add(batch);
        room = memory.offer(batch, spec.entryBytes());
      }
    }
    before = 0;
    if (chunk.isEmpty()) {
      over = true;
      return false;
    }
    table = new JoinTable(spec, Batches.concat(chunk, spec.rightColumns()), context);
    chunk = new ArrayList<>();
    passing = lefts.read();
    return true;
  }

  /// Returns the next left rows that an outer, semi or anti join emits after the last chunk.
  private @Nullable Batch rest() {
    BatchSource all = passing == null ? lefts.read() : passing;
    passing = all;
    for (Batch batch = all.next(); batch != null; batch = all.next()) {
      Batch alone = spec.rest(batch, found.get(before, before + batch.size()));
      before += batch.size();
      if (alone.size() > 0) {
        return alone;
      }
    }
    return null;
  }

  @Override
  public void close() {
    rights.close();
  }
}
