package io.halcyon.sql.table.write;

import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.value.Batch;
import java.util.function.LongSupplier;

/// Bulk-loads an empty table or an empty index, under a storage id that only this transaction knows
/// (docs/adr/0025). Owned by the session's thread.
public final class TableLoad implements AutoCloseable {
  /// The worst-case memory for the hash of a unique key, which is reached while the hash table
  /// grows.
  private static final int HASH_BYTES = 32;

  /// The hashes may use at most the heap size divided by this.
  private static final int HEAP_PART = 4;

  /// Enough to fill a memtable of each of a few shards.
  private static final int RUN_BYTES = 8 << 20;

  private final KeyLoad load;
  private final BulkLoadWrites writes;
  private final TableWriter writer;

  /// @param bytesMax the memory limit
  /// @param notAfter see {@link Storage#load(LongSupplier)}
  public TableLoad(
      Storage storage,
      TableLayout layout,
      String schema,
      EvaluationContext context,
      long bytesMax,
      LongSupplier notAfter) {
    this.load = new SortingLoad(storage.load(notAfter), (int) Math.min(RUN_BYTES, bytesMax / 8));
    long hashBytes = Math.min(bytesMax, Runtime.getRuntime().maxMemory() / HEAP_PART);
    this.writes =
        new BulkLoadWrites(storage, load, (int) Math.min(1 << 29, hashBytes / HASH_BYTES));
    this.writer = new TableWriter(writes, layout, schema, context);
  }

  public BulkLoadWrites writes() {
    return writes;
  }

  public TableWriter writer() {
    return writer;
  }

  /// Loads new rows that have all columns of the table.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public void insert(Batch rows) {
    writer.insert(rows);
  }

  /// Loads the rows of a rewritten table. They must already satisfy its row constraints.
  ///
  /// @throws io.halcyon.sql.error.SqlError if two rows violate a unique index
  public void rewrite(Batch rows) {
    writer.rewrite(rows);
  }

  /// Loads the entries of one index for the given rows.
  ///
  /// @throws io.halcyon.sql.error.SqlError if the index is unique and two rows have the same key
  public void fill(int index, Batch rows) {
    writer.fill(index, rows);
  }

  /// Waits until everything is written.
  public void finish() {
    load.finish();
  }

  @Override
  public void close() {
    load.close();
  }
}
