package io.halcyon.sql.execute.operator;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.evaluate.TopNBuffer;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sorts rows in memory if they fit, and otherwise by an external merge sort. The sort is stable.
/// If only the first few rows are needed, it runs as a top-N with a small, bounded buffer. Owned by
/// one thread.
public final class SortSource implements BatchSource {
  /// The sort's memory overhead for each row, excluding the row and a copy of its keys.
  private static final int PLACE_BYTES = 32;

  /// A top-N whose rows exceed this size falls back to a full sort.
  private static final long FIRST_BYTES_MAX = 4 << 20;

  private BatchSource input;
  private final List<OutputColumn> columns;
  private final List<SortKey> keys;
  private final int width;
  private final long rowsMax;
  private final OperatorMemory memory;
  private boolean begun;
  private @Nullable BatchSource merged;

  /// @param keys sort keys that are plain input columns
  /// @param width the number of leading columns to return
  /// @param rowsMax the number of rows that are needed
  public SortSource(
      BatchSource input,
      List<OutputColumn> columns,
      List<SortKey> keys,
      int width,
      long rowsMax,
      OperatorMemory memory) {
    this.input = input;
    this.columns = columns;
    this.keys = keys;
    this.width = width;
    this.rowsMax = rowsMax;
    this.memory = memory;
  }

  @Override
  public @Nullable Batch next() {
    Batch rows = null;
    if (!begun) {
      begun = true;
      rows = begin();
    }
    BatchSource more = merged;
    if (rows == null && more != null) {
      rows = more.next();
    }
    if (rows == null || rows.size() == 0) {
      memory.close();
      return null;
    }
    return new Batch(rows.size(), rows.columns().subList(0, width));
  }

  /// Reads the whole input and returns it sorted. Returns null if the input is empty or spilled
  /// runs have to be merged.
  private @Nullable Batch begin() {
    if (rowsMax < Batch.ROWS) {
      Batch first = first((int) rowsMax);
      if (first != null) {
        return first;
      }
    }
    List<SqlType> types = columns.stream().map(OutputColumn::type).toList();
    boolean canSpill = memory.canSpill(types);
    List<Batch> kept = new ArrayList<>();
    ExternalSort runs = null;
    try (BatchSource all = input) {
      for (Batch rows = all.next(); rows != null; rows = all.next()) {
        if (!memory.offer(rows, PLACE_BYTES + Long.BYTES * keys.size())) {
          if (canSpill) {
            runs = runs == null ? new ExternalSort(types, keys, memory) : runs;
            // The run includes this batch, because it is in memory anyway.
            kept.add(rows);
            runs.add(kept);
            kept.clear();
            memory.release();
            continue;
          }
          memory.keep(rows);
        }
        kept.add(rows);
      }
    }
    if (runs == null) {
      return kept.isEmpty()
          ? null
          : RowOrder.first(Batches.concat(kept, columns), keys, Integer.MAX_VALUE);
    }
    runs.add(kept);
    kept.clear();
    memory.release();
    merged = runs.merged();
    return null;
  }

  /// Runs a top-N. Returns null if its rows are too large; the rows so far are then pushed back
  /// onto the input.
  private @Nullable Batch first(int most) {
    TopNBuffer first = new TopNBuffer(columns, keys, most);
    long unchecked = 0;
    for (Batch rows = input.next(); rows != null; rows = input.next()) {
      first.add(rows);
      unchecked += SizeEstimator.of(rows);
      if (unchecked > FIRST_BYTES_MAX) {
        unchecked = 0;
        Batch kept = first.rows();
        if (SizeEstimator.of(kept) > FIRST_BYTES_MAX) {
          input = BatchSources.concat(List.of(kept), input);
          return null;
        }
      }
    }
    input.close();
    return first.rows();
  }

  @Override
  public void close() {
    begun = true;
    merged = null;
    input.close();
    memory.close();
  }
}
