package io.halcyon.sql.table;

import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.value.Batch;
import java.util.function.LongSupplier;

/// Loads rows of a table that has none, or the entries of an index that has none, under a number
/// that only this transaction knows (docs/adr/0025). Owned by the session's thread.
public final class TableLoad implements AutoCloseable {
  /// What a remembered unique key takes, at the worst: while their table grows.
  private static final int HASH_BYTES = 32;

  /// Of the heap, so much may be theirs.
  private static final int HEAP_PART = 4;

  /// Enough to fill a memtable of each of a few shards.
  private static final int RUN_BYTES = 8 << 20;

  private final KeyLoad load;
  private final LoadedWrites writes;
  private final TableWriter writer;

  /// @param bytesMax what may be kept in memory
  /// @param notAfter as of {@link Storage#load(LongSupplier)}
  public TableLoad(
      Storage storage,
      TableLayout layout,
      String schema,
      EvaluationContext context,
      long bytesMax,
      LongSupplier notAfter) {
    this.load = new SortingLoad(storage.load(notAfter), (int) Math.min(RUN_BYTES, bytesMax / 8));
    long hashBytes = Math.min(bytesMax, Runtime.getRuntime().maxMemory() / HEAP_PART);
    this.writes = new LoadedWrites(storage, load, (int) Math.min(1 << 29, hashBytes / HASH_BYTES));
    this.writer = new TableWriter(writes, layout, schema, context);
  }

  LoadedWrites writes() {
    return writes;
  }

  TableWriter writer() {
    return writer;
  }

  /// Takes new rows, as wide as the table.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row may not be there
  public void insert(Batch rows) {
    writer.insert(rows);
  }

  /// Takes the rows of a table that has become another one; they meet its conditions.
  ///
  /// @throws io.halcyon.sql.error.SqlError if two of them may not both be there
  public void rewrite(Batch rows) {
    writer.rewrite(rows);
  }

  /// Takes rows whose entries an index is to have.
  ///
  /// @throws io.halcyon.sql.error.SqlError if it is unique and two rows may not both be there
  public void fill(int index, Batch rows) {
    writer.fill(index, rows);
  }

  /// Waits until all is written.
  public void finish() {
    load.finish();
  }

  @Override
  public void close() {
    load.close();
  }
}
