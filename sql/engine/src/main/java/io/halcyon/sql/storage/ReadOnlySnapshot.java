package io.halcyon.sql.storage;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.encoding.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A transaction of one statement that reads one snapshot. It has nothing to validate, and refuses
/// to write or lock.
public interface ReadOnlySnapshot extends StorageTransaction {
  @Override
  default byte @Nullable [] getValidated(byte[] key) {
    return get(List.of(key)).getFirst();
  }

  @Override
  default void newSnapshot() {}

  @Override
  default long swapSnapshot(long to) {
    return readTimestamp();
  }

  @Override
  default boolean validateReads(boolean always) {
    return false;
  }

  @Override
  default void assumeUnchanged(KeyRange keys, long until) {}

  @Override
  default void lockTimeout(LongSupplier millis) {}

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
  default boolean canScanAtShards(KeyRange range) {
    return true;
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
