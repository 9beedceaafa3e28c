package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores the automatic moves that are running or held back. A complete move is in its table's
/// descriptor instead.
///
/// Key: `table 1 | index 40 | table (4)`, with an {@link Entry} as JSON. Stateless.
public final class PendingMoves {
  /// @param job the job that was last started for it; 0 if none was
  /// @param heldBack why no job is started, or why `job` has copied the table and not committed;
  ///   else empty
  public record Entry(int table, TableMove move, int job, String heldBack) {
    /// Returns its job; null if it has none, or the job's retention has expired.
    public @Nullable Job jobIn(StorageReads transaction) {
      return job == 0 ? null : JobStore.job(transaction, job);
    }

    /// Returns why its job has failed or was cancelled; otherwise null.
    public @Nullable String problemIn(StorageReads transaction) {
      Job started = jobIn(transaction);
      Job.End end = started == null ? null : started.end();
      Job.StoredError problem = end == null ? null : end.problem();
      return problem == null ? null : problem.message();
    }
  }

  private PendingMoves() {}

  /// Returns the key prefix of all entries.
  public static byte[] prefix() {
    return CatalogIndex.PENDING_MOVES.key().toBytes();
  }

  /// Returns all entries, by table id.
  public static List<Entry> all(StorageReads transaction) {
    List<Entry> all = new ArrayList<>();
    PrefixScan.forEach(
        transaction, prefix(), (_, value) -> all.add(JobStore.parse(value, Entry.class)));
    return all;
  }

  public static void put(StorageWrites transaction, Entry entry) {
    transaction.put(key(entry.table()), JobStore.format(entry));
  }

  public static void remove(StorageWrites transaction, int table) {
    transaction.delete(key(table));
  }

  private static byte[] key(int table) {
    return CatalogIndex.PENDING_MOVES
        .key()
        .appendInt4(table, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
