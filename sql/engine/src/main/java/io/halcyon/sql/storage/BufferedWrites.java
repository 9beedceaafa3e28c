package io.halcyon.sql.storage;

import io.halcyon.sql.encoding.KeyRange;
import java.util.function.IntFunction;

/// Describes the writes that a transaction has buffered.
public interface BufferedWrites {
  /// Returns an upper bound on the number of buffered writes, at no cost.
  long writeCount();

  /// Returns the leading buffered writes of a range, which the shards do not know yet; see {@link
  /// WritePage#of}.
  WritePage writesIn(KeyRange range, int countMax, long bytesMax);

  /// Returns whether the transaction has written or removed a key.
  boolean hasWritten(byte[] key);

  /// Chooses among interchangeable new keys one that adds no shard to the commit.
  ///
  /// @param keys supplies any number of keys with random tokens, by their index; may be called by
  ///   another thread until this returns
  /// @return the index of such a key; 0 if none was found
  int chooseKey(IntFunction<byte[]> keys);
}
