package io.halcyon.sql.execute;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.FirstRows;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sorts rows: in memory as long as there is room, else by way of runs on disk. Equal rows keep
/// their order. Of those of whom only the first few are wanted no more than twice as many batches
/// are kept. Owned by one thread.
final class SortSource implements BatchSource {
  /// What the order of rows takes for each, besides the row and a copy of its keys.
  private static final int PLACE_BYTES = 32;

  /// The first rows are sorted like any others if they take more.
  private static final long FIRST_BYTES_MAX = 4 << 20;

  private BatchSource input;
  private final List<OutputColumn> columns;
  private final List<SortKey> keys;
  private final int width;
  private final long rowsMax;
  private final OperatorMemory memory;
  private boolean begun;
  private @Nullable BatchSource merged;

  /// @param keys columns of the input
  /// @param width how many of the columns are wanted
  /// @param rowsMax how many of the rows are wanted
  SortSource(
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

  /// Takes all rows in, and returns them in their order; null if they have to be merged, or there
  /// are none.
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
    SortedRuns runs = null;
    try (BatchSource all = input) {
      for (Batch rows = all.next(); rows != null; rows = all.next()) {
        if (!memory.offer(rows, PLACE_BYTES + Long.BYTES * keys.size())) {
          if (canSpill) {
            runs = runs == null ? new SortedRuns(types, keys, memory) : runs;
            // With these rows, as they are in memory anyway.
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

  /// Returns null if they turn out too large; those so far are put back into the input then.
  private @Nullable Batch first(int most) {
    FirstRows first = new FirstRows(columns, keys, most);
    long unchecked = 0;
    for (Batch rows = input.next(); rows != null; rows = input.next()) {
      first.add(rows);
      unchecked += Footprint.of(rows);
      if (unchecked > FIRST_BYTES_MAX) {
        unchecked = 0;
        Batch kept = first.rows();
        if (Footprint.of(kept) > FIRST_BYTES_MAX) {
          input = Sources.concat(List.of(kept), input);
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
