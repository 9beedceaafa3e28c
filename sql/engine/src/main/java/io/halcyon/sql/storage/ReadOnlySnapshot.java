package io.halcyon.sql.storage;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A transaction of one statement that reads one snapshot. It refuses to write or lock, and so has
/// no writes and no locks to report.
public interface ReadOnlySnapshot extends StorageTransaction {

  @Override
  default long writeCount() {
    return 0;
  }

  @Override
  default WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
    return WritePage.EMPTY;
  }

  @Override
  default boolean hasWritten(byte[] key) {
    return false;
  }

  @Override
  default int chooseKey(IntFunction<byte[]> keys) {
    throw readOnly();
  }

  @Override
  default int lockCount() {
    return 0;
  }

  @Override
  default boolean refusesToWait() {
    return false;
  }

  @Override
  default boolean hasLostLocks() {
    return false;
  }

  @Override
  default LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    throw readOnly();
  }

  @Override
  default void upgradeLocks(List<byte[]> keys) {
    throw readOnly();
  }

  @Override
  default LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    throw readOnly();
  }

  @Override
  default LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    throw readOnly();
  }

  @Override
  default void lockRemoved(List<byte[]> keys) {
    throw readOnly();
  }

  @Override
  default void lockFirst(byte[] key, RowLock lock) {
    throw readOnly();
  }

  @Override
  default void prefetch(List<byte[]> reads, List<KeyLock> locks) {
    throw readOnly();
  }

  @Override
  default void endPrefetch() {
    throw readOnly();
  }

  @Override
  default boolean assumeAbsent(List<byte[]> keys) {
    throw readOnly();
  }

  @Override
  default boolean supportsPatch(byte @Nullable [] patch) {
    return false;
  }

  @Override
  default void patch(byte[] key, byte @Nullable [] patch) {
    throw readOnly();
  }

  @Override
  default void put(byte[] key, byte[] value) {
    throw readOnly();
  }

  @Override
  default void putWithTtl(byte[] key, byte[] value, Duration life) {
    throw readOnly();
  }

  @Override
  default void delete(byte[] key) {
    throw readOnly();
  }

  @Override
  default void putKeepingKeys(byte[] key, byte[] value) {
    throw readOnly();
  }

  @Override
  default void putDerived(byte[] key, byte @Nullable [] value) {
    throw readOnly();
  }

  @Override
  default void requireWritable(long keys) {
    throw readOnly();
  }

  @Override
  default byte[] patchResult() {
    throw readOnly();
  }

  /// It commits nothing, so no commit could precede the present.
  @Override
  default void commitAfterPresent() {}

  @Override
  default DiskMap diskMap() {
    throw readOnly();
  }

  @Override
  default long spillBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  default void savepoint(String name) {
    throw readOnly();
  }

  @Override
  default void rollbackTo(String name) {
    throw readOnly();
  }

  @Override
  default void release(String name) {
    throw readOnly();
  }

  private static HalcyonException readOnly() {
    return new HalcyonException(new Failure.Invalid("the transaction is read-only"));
  }
}
