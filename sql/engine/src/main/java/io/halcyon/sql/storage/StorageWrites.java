package io.halcyon.sql.storage;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Buffers a transaction's writes until its commit.
public interface StorageWrites {
  /// Buffers a write.
  void put(byte[] key, byte[] value);

  /// Buffers an update of a row that changes none of its key columns: it does not conflict with
  /// `KEY_SHARE`.
  void putKeepingKeys(byte[] key, byte[] value);

  /// Buffers a write that expires some time after the commit.
  void putWithTtl(byte[] key, byte[] value, Duration life);

  /// Buffers a delete.
  void delete(byte[] key);

  /// Buffers a write, or with null a delete, of a derived key such as an index entry. Any writer of
  /// that key also writes a base key, such as the row, which this transaction writes too. The
  /// conflict check of the base key covers both.
  void putDerived(byte[] key, byte @Nullable [] value);

  /// Fails early, as the writes would, if this many keys exceed the limit of a transaction.
  void requireWritable(long keys);

  /// As {@link Storage#supportsOutOfLineValues}.
  boolean supportsOutOfLineValues();
}
