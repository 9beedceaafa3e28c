package io.halcyon.sql.table.write;

import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.value.Batch;
import java.util.function.Function;

/// Bulk-loads new rows into an empty table, under a storage id that only this transaction knows
/// (docs/adr/0025). A row that violates a constraint fails the call that adds it. Owned by the
/// session's thread.
public final class TableLoad implements AutoCloseable {

  /// The worst-case memory for the hash of a unique key, which is reached while the hash table
  /// grows.
  private static final int HASH_BYTES = 32;

  /// The hashes may use at most the heap size divided by this.
  private static final int HEAP_PART = 4;

  private final Function<TableLayout, KeyLoad> loads;
  private final Function<TableLayout, TableWriter> writers;
  private final BulkLoadWrites writes;
  private KeyLoad load;
  private TableWriter writer;

  /// @param heartbeat called periodically; may throw
  public TableLoad(
      Storage storage,
      TableLayout layout,
      String schema,
      EvaluationContext context,
      ProcessMemory memory,
      Runnable heartbeat) {
    this.loads =
        target ->
            new InsertLoad(storage.load(), new EntrySorter(memory), target.rows().all(), heartbeat);
    this.load = loads.apply(layout);
    long hashBytes = Math.min(memory.cacheBytesMax(), Runtime.getRuntime().maxMemory() / HEAP_PART);
    this.writes =
        new BulkLoadWrites(storage, load, (int) Math.min(1 << 29, hashBytes / HASH_BYTES));
    this.writers = target -> new TableWriter(writes, target, schema, context);
    this.writer = writers.apply(layout);
  }

  /// Returns the size of the keys and values so far.
  public long bytes() {
    return writes.bytes();
  }

  /// After {@link #finish}, continues in storage that has a copy of all keys so far.
  public void continueIn(TableLayout layout) {
    load.close();
    load = loads.apply(layout);
    writes.continueIn(load);
    writer = writers.apply(layout);
  }

  /// Loads new rows that have all columns of the table.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public void insert(Batch rows) {
    writer.insert(rows, null);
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
