package io.halcyon.sql.storage;

import java.time.Duration;

/// Buffers a transaction's writes of any keys until its commit.
public interface StorageWrites extends KeyWrites {

  /// Buffers a write that expires some time after the commit.
  void putWithTtl(byte[] key, byte[] value, Duration life);

  /// Fails early, as the writes would, if this many keys exceed the limit of a transaction.
  void requireWritable(long keys);
}
