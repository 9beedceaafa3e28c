package io.halcyon.sql.storage;

/// Reads, locks and writes the keys of one table in a transaction, wherever its rows are kept.
public interface TableStorage extends ScanAccess, KeyWrites {
  /// Returns whether this process has the rows now, so that prefetching them would waste a request.
  default boolean isLocal() {
    return false;
  }
}
