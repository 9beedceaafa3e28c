package io.halcyon.sql.storage;

import io.halcyon.sql.encoding.KeyRange;

/// Describes the writes that a transaction has buffered.
public interface BufferedWrites {
  /// Returns an upper bound on the number of buffered writes, at no cost.
  long writeCount();

  /// Returns the leading buffered writes of a range, which the shards do not know yet; see {@link
  /// WritePage#of}.
  WritePage writesIn(KeyRange range, int countMax, long bytesMax);

  /// Returns whether the transaction has written or removed a key.
  boolean hasWritten(byte[] key);
}
