package io.halcyon.sql.storage;

import io.halcyon.sql.bound.LockStrength;
import java.util.List;
import java.util.function.IntFunction;

/// Announces the keys that a transaction is about to read and lock, to save round trips.
public interface LockHints {

  /// Fetches in one round trip the keys that are about to be read and locked. This is a hint: it
  /// changes no result, and waits for no lock.
  void prefetch(List<byte[]> reads, List<KeyLock> locks);

  /// Releases the prefetched locks that were not requested since.
  void endPrefetch();

  /// Chooses among interchangeable new keys one that adds no shard to the commit.
  ///
  /// @param keys supplies any number of keys with random tokens, by their index; may be called by
  ///   another thread until this returns
  /// @return the index of such a key; 0 if none was found
  int chooseKey(IntFunction<byte[]> keys);

  record KeyLock(byte[] key, LockStrength strength) {}
}
