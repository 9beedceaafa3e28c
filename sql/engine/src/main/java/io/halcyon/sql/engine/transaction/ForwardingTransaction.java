package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.DiskMap;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.Traffic;
import io.halcyon.sql.storage.WritePage;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction that delegates to another one, except for the methods that a subclass overrides.
/// Owned by one thread at a time, except {@link #cancel}.
abstract class ForwardingTransaction implements StorageTransaction {
  protected final StorageTransaction inner;

  ForwardingTransaction(StorageTransaction inner) {
    this.inner = inner;
  }

  @Override
  public long swapSnapshot(long to) {
    return inner.swapSnapshot(to);
  }

  @Override
  public void newSnapshot() {
    inner.newSnapshot();
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return inner.peek(keys);
  }

  @Override
  public void observeReads(ReadObserver observer) {
    inner.observeReads(observer);
  }

  @Override
  public long writeCount() {
    return inner.writeCount();
  }

  @Override
  public WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
    return inner.writesIn(range, countMax, bytesMax);
  }

  @Override
  public boolean hasWritten(byte[] key) {
    return inner.hasWritten(key);
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return inner.canScanAtShards(range);
  }

  @Override
  public void advance(long timestamp) {
    inner.advance(timestamp);
  }

  @Override
  public void endSnapshot() {
    inner.endSnapshot();
  }

  @Override
  public void assumeUnchanged(KeyRange keys, long until) {
    inner.assumeUnchanged(keys, until);
  }

  @Override
  public void commitAfterPresent() {
    inner.commitAfterPresent();
  }

  @Override
  public void lockTimeout(LongSupplier millis) {
    inner.lockTimeout(millis);
  }

  @Override
  public boolean validateReads(boolean always) {
    return inner.validateReads(always);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    inner.put(key, value);
  }

  @Override
  public void delete(byte[] key) {
    inner.delete(key);
  }

  @Override
  public void putDerived(byte[] key, byte @Nullable [] value) {
    inner.putDerived(key, value);
  }

  @Override
  public void putWithTtl(byte[] key, byte[] value, Duration life) {
    inner.putWithTtl(key, value, life);
  }

  @Override
  public void savepoint(String name) {
    inner.savepoint(name);
  }

  @Override
  public void rollbackTo(String name) {
    inner.rollbackTo(name);
  }

  @Override
  public void release(String name) {
    inner.release(name);
  }

  @Override
  public long readTimestamp() {
    return inner.readTimestamp();
  }

  @Override
  public Supplier<Traffic> meter() {
    return inner.meter();
  }

  @Override
  public @Nullable StorageTransaction restart() {
    return inner.restart();
  }

  @Override
  public void checkReads(long upTo) {
    inner.checkReads(upTo);
  }

  @Override
  public boolean hasLostLocks() {
    return inner.hasLostLocks();
  }

  @Override
  public void cancel() {
    inner.cancel();
  }

  @Override
  public void resume() {
    inner.resume();
  }

  @Override
  public void keepAlive() {
    inner.keepAlive();
  }

  @Override
  public boolean supportsOutOfLineValues() {
    return inner.supportsOutOfLineValues();
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    inner.putKeepingKeys(key, value);
  }

  @Override
  public boolean supportsPatch(byte @Nullable [] patch) {
    return inner.supportsPatch(patch);
  }

  @Override
  public void patch(byte[] key, byte @Nullable [] patch) {
    inner.patch(key, patch);
  }

  @Override
  public byte[] patchResult() {
    return inner.patchResult();
  }

  @Override
  public void prefetch(List<byte[]> reads, List<KeyLock> locks) {
    inner.prefetch(reads, locks);
  }

  @Override
  public void lockFirst(byte[] key, RowLock lock) {
    inner.lockFirst(key, lock);
  }

  @Override
  public int chooseKey(IntFunction<byte[]> keys) {
    return inner.chooseKey(keys);
  }

  @Override
  public void endPrefetch() {
    inner.endPrefetch();
  }

  @Override
  public boolean refusesToWait() {
    return inner.refusesToWait();
  }

  @Override
  public int lockCount() {
    return inner.lockCount();
  }

  @Override
  public boolean hasLockModes() {
    return inner.hasLockModes();
  }

  @Override
  public void upgradeLocks(List<byte[]> keys) {
    inner.upgradeLocks(keys);
  }

  @Override
  public void lockRemoved(List<byte[]> keys) {
    inner.lockRemoved(keys);
  }

  @Override
  public void requireWritable(long keys) {
    inner.requireWritable(keys);
  }

  @Override
  public void markBulk() {
    inner.markBulk();
  }

  @Override
  public long spillBytes() {
    return inner.spillBytes();
  }

  @Override
  public DiskMap diskMap() {
    return inner.diskMap();
  }
}
