package io.halcyon.sql.storage;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Locks keys until a transaction ends, or rolls back to an earlier savepoint.
public interface RowLocks {

  /// Locks keys, and returns their values as {@link StorageReads#get} does.
  ///
  /// `KEY_SHARE` also returns the newest versions, but neither counts as a read nor advances the
  /// snapshot.
  ///
  /// @param existingOnly whether absent keys are only read, not locked
  LockedRows lock(List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly);

  /// Locks keys, including absent ones.
  default LockedRows lock(List<byte[]> keys, LockStrength strength, LockWait policy) {
    return lock(keys, strength, policy, false);
  }

  /// Locks existing rows as a statement requests it; absent keys are only read.
  LockedRows lockRows(List<byte[]> keys, RowLock lock);

  /// Locks keys that are about to be inserted, and returns their newest versions. Under `SNAPSHOT`,
  /// a key that another transaction has written since the snapshot is reported as changed, and is
  /// no serialization failure yet.
  LockedRows lockForInsert(List<byte[]> keys, InsertLock kind);

  /// Under `READ_COMMITTED`, announces that a row is read next, and then passed to {@link
  /// #lockRows} if it exists, so that both can share one request. This is a hint: it changes no
  /// result, and waits for no lock.
  ///
  /// @param lock stronger than `KEY_SHARE`
  void lockFirst(byte[] key, RowLock lock);

  /// How {@link #lockForInsert} treats keys that exist or that another transaction has locked.
  enum InsertLock {
    /// Locks all keys, and waits for their holders.
    ALL,
    /// Locks the absent keys, and waits for their holders. Existing keys are only read.
    ABSENT,
    /// Like `ABSENT`, but skips keys instead of waiting.
    ABSENT_AND_FREE
  }

  /// The result of a lock request.
  ///
  /// @param values as from {@link StorageReads#get}; also null for a skipped key
  /// @param skipped for each key, whether it was skipped because another transaction has locked it
  /// @param changed for each key, whether it is absent or newer than the snapshot
  /// @param reinserted for each key, whether it was deleted after the snapshot and a later
  ///   transaction has inserted it; only from {@link #lockRows} under `READ_COMMITTED`
  record LockedRows(
      List<byte @Nullable []> values, boolean[] skipped, boolean[] changed, boolean[] reinserted) {
    public LockedRows(List<byte @Nullable []> values, boolean[] skipped, boolean[] changed) {
      this(values, skipped, changed, new boolean[values.size()]);
    }

    /// Returns the result for keys that no other transaction has locked or changed.
    public static LockedRows uncontended(List<byte @Nullable []> values) {
      return new LockedRows(values, new boolean[values.size()], new boolean[values.size()]);
    }
  }
}
