package io.halcyon.sql.storage;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.TableAccess.RowLock;
import java.util.List;

/// Announces the keys that a transaction is about to read and lock, to save round trips.
public interface LockHints {
  /// Under `READ_COMMITTED`, announces that a row is read next, and then passed to {@link
  /// RowLocks#lockRows} if it exists, so that both can share one request. This is a hint: it
  /// changes no result, and waits for no lock.
  ///
  /// @param lock stronger than `KEY_SHARE`
  void lockFirst(byte[] key, RowLock lock);

  /// Fetches in one round trip the keys that are about to be read and locked. This is a hint: it
  /// changes no result, and waits for no lock.
  void prefetch(List<byte[]> reads, List<KeyLock> locks);

  /// Releases the prefetched locks that were not requested since.
  void endPrefetch();

  record KeyLock(byte[] key, LockStrength strength) {}
}
