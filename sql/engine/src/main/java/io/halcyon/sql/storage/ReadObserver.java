package io.halcyon.sql.storage;

import io.halcyon.sql.encoding.KeyRange;
import java.util.List;

/// Sees the entries that a transaction reads or locks. It is called by the transaction's thread,
/// may use the transaction, and fails the read by throwing.
public interface ReadObserver {
  /// An entry that exists, which may be one of the transaction's own writes.
  ///
  /// @param version its commit timestamp; at most the snapshot for an own write
  record Entry(byte[] key, byte[] value, long version) {}

  /// Is told of the entries of one response.
  void onRead(List<Entry> entries);

  /// Returns whether the shards may evaluate a range, which hides its entries from the observer.
  boolean allowsScanAtShards(KeyRange range);

  /// Is told of a range that the shards evaluate, once no commit can change it at the snapshot.
  void onScanAtShards(KeyRange range);
}
