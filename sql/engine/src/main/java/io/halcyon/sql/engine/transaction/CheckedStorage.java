package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.Commands;
import io.halcyon.sql.storage.DiskMap;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageSnapshot;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.Traffic;
import io.halcyon.sql.storage.WritePage;
import io.halcyon.sql.table.write.PendingInserts;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The stored keys as a SQL transaction reaches them. Each read is followed by the check that the
/// transaction's catalog was current at its timestamp. It knows no temporary or cached rows: take a
/// table's rows from {@link SessionTables#storageOf}. Every call follows the {@link PendingInserts}
/// that it could depend on.
///
/// Owned by one thread at a time, except {@link #cancel}.
final class CheckedStorage implements StorageTransaction {
  private final StorageSnapshot inner;
  // The same object; null for a query, which can neither write nor lock.
  private final @Nullable StorageTransaction writable;
  private final SchemaBoundTransaction schema;
  private final CachedReads cachedReads;
  private final PendingInserts pending;

  CheckedStorage(StorageSnapshot inner, SchemaBoundTransaction schema) {
    this.inner = inner;
    this.writable = inner instanceof StorageTransaction full ? full : null;
    this.schema = schema;
    this.cachedReads = schema.cachedReads();
    this.pending = new PendingInserts(this, schema.commands());
  }

  PendingInserts pendingInserts() {
    return pending;
  }

  private void write(byte[] key, byte @Nullable [] value, Runnable write) {
    if (pending.holdsWrites()) {
      pending.write(key, value, write);
    } else {
      write.run();
    }
  }

  private StorageTransaction writer() {
    if (writable == null) {
      throw new HalcyonException(new Failure.Invalid("the transaction is read-only"));
    }
    return writable;
  }

  @Override
  public void newSnapshot() {
    if (schema.statementStack().isSnapshotPinned()) {
      schema.statementStack().snapshots().renewForFunction();
    } else {
      schema.statementStack().snapshots().saveForCursors();
      cachedReads.newSnapshot();
    }
  }

  /// Returns the result of a read, after making sure that the catalog was current at the read's
  /// timestamp.
  private <R> R read(Supplier<R> request) {
    var _ = schema.fixPendingSnapshot();
    R result = request.get();
    if (schema.fixPendingSnapshot()) {
      // The lease was returned while the request waited.
      result = request.get();
    }
    schema.checkCatalogAfterRead();
    return result;
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    pending.beforeRead(keys);
    return read(() -> inner.get(keys));
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    pending.beforeRead(keys);
    return read(() -> inner.getEntries(keys, rows));
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    pending.beforeRead(List.of(key));
    byte @Nullable [] value = inner.getValidated(key);
    schema.checkCatalogAfterRead();
    return value;
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    pending.beforeRead(keys);
    return read(() -> inner.peek(keys));
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    pending.beforeRead(request.range());
    schema.onScan(request.start());
    return read(() -> inner.scan(request));
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    request.ranges().forEach(pending::beforeRead);
    request.ranges().forEach(range -> schema.onScan(range.start()));
    return read(() -> inner.scanAll(request));
  }

  @Override
  public ShardScan scanAtShards(
      List<KeyRange> ranges, byte[] fragment, List<WritePage.Write> writes) {
    ranges.forEach(pending::beforeRead);
    ranges.forEach(range -> schema.onScan(range.start()));
    var _ = schema.fixPendingSnapshot();
    ShardScan scan = inner.scanAtShards(ranges, fragment, writes);
    schema.checkCatalogAfterRead();
    return scan;
  }

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    return locking(() -> writer().lock(keys, strength, policy, existingOnly));
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    return locking(() -> writer().lockRows(keys, lock));
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    return locking(() -> writer().lockForInsert(keys, kind));
  }

  /// The read that follows checks the catalog.
  @Override
  public void lockFirst(byte[] key, RowLock lock) {
    pending.flush();
    schema.onLockRequest();
    var _ = schema.fixPendingSnapshot();
    writer().lockFirst(key, lock);
  }

  @Override
  public void upgradeLocks(List<byte[]> keys) {
    pending.flush();
    if (schema.hasLocked()) {
      var _ =
          schema.waitingForLocks(() -> {
            writer().upgradeLocks(keys);
            return true;
          });
    }
  }

  /// Refused after any read, because the keys may derive from it. A key inserted after the snapshot
  /// must then be a serialization failure, not a unique violation.
  @Override
  public boolean assumeAbsent(List<byte[]> keys) {
    pending.flush();
    boolean done = !schema.hasRead() && writer().assumeAbsent(keys);
    if (done) {
      schema.onBlindWrite();
    }
    return done;
  }

  @Override
  public void patch(byte[] key, byte @Nullable [] patch) {
    pending.flush();
    writer().patch(key, patch);
    schema.onBlindWrite();
  }

  private LockedRows locking(Supplier<LockedRows> request) {
    pending.flush();
    if (pending.isFlushing()) {
      schema.onLateLockRequest();
    } else {
      schema.onLockRequest();
    }
    return schema.waitingForLocks(() -> read(request));
  }

  @Override
  public long commit(long notAfter) {
    pending.flush();
    return schema.commit(notAfter);
  }

  @Override
  public void rollback() {
    schema.rollback();
  }

  @Override
  public long swapSnapshot(long to) {
    return cachedReads.swapSnapshot(to);
  }

  @Override
  public void advance(long timestamp) {
    pending.flush();
    cachedReads.advance(timestamp);
  }

  @Override
  public void endSnapshot() {
    cachedReads.endSnapshot();
  }

  @Override
  public boolean validateReads(boolean always) {
    return cachedReads.validateReads(always);
  }

  @Override
  public void observeReads(ReadObserver observer) {
    cachedReads.observeReads(observer);
  }

  @Override
  public long readTimestamp() {
    return inner.readTimestamp();
  }

  @Override
  public void checkReads(long upTo) {
    inner.checkReads(upTo);
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return inner.canScanAtShards(range);
  }

  @Override
  public Supplier<Traffic> meter() {
    return inner.meter();
  }

  @Override
  public void markBulk() {
    inner.markBulk();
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
  public void put(byte[] key, byte[] value) {
    write(key, value, () -> writer().put(key, value));
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    write(key, value, () -> writer().putKeepingKeys(key, value));
  }

  @Override
  public void putDerived(byte[] key, byte @Nullable [] value) {
    write(key, value, () -> writer().putDerived(key, value));
  }

  @Override
  public void putWithTtl(byte[] key, byte[] value, Duration life) {
    pending.flush();
    writer().putWithTtl(key, value, life);
  }

  @Override
  public void delete(byte[] key) {
    write(key, null, () -> writer().delete(key));
  }

  @Override
  public void requireWritable(long keys) {
    writer().requireWritable(keys);
  }

  @Override
  public byte[] patchResult() {
    return writer().patchResult();
  }

  @Override
  public int chooseKey(IntFunction<byte[]> keys) {
    return writer().chooseKey(keys);
  }

  @Override
  public void lockRemoved(List<byte[]> keys) {
    pending.flush();
    writer().lockRemoved(keys);
  }

  @Override
  public void prefetch(List<byte[]> reads, List<KeyLock> locks) {
    pending.flush();
    var _ = schema.fixPendingSnapshot();
    writer().prefetch(reads, locks);
  }

  @Override
  public void endPrefetch() {
    writer().endPrefetch();
  }

  @Override
  public DiskMap diskMap() {
    return writer().diskMap();
  }

  @Override
  public void savepoint(String name) {
    pending.flush();
    writer().savepoint(name);
  }

  @Override
  public void rollbackTo(String name) {
    pending.flush();
    writer().rollbackTo(name);
  }

  @Override
  public void release(String name) {
    pending.flush();
    writer().release(name);
  }

  @Override
  public long writeCount() {
    return writable == null ? 0 : writable.writeCount() + pending.writeCount();
  }

  @Override
  public WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
    pending.beforeRead(range);
    return writable == null ? WritePage.EMPTY : writable.writesIn(range, countMax, bytesMax);
  }

  @Override
  public int lockCount() {
    return writable == null ? 0 : writable.lockCount();
  }

  @Override
  public long spillBytes() {
    return writable == null ? Long.MAX_VALUE : writable.spillBytes();
  }

  @Override
  public @Nullable StorageTransaction restart() {
    return writable == null ? null : writable.restart();
  }

  @Override
  public boolean hasWritten(byte[] key) {
    return writable != null && (pending.hasWritten(key) || writable.hasWritten(key));
  }

  @Override
  public long[] commandsOf(List<byte[]> keys) {
    pending.beforeRead(keys);
    return writer().commandsOf(keys);
  }

  @Override
  public Commands commands() {
    return schema.commands();
  }

  @Override
  public boolean refusesToWait() {
    return writable != null && writable.refusesToWait();
  }

  @Override
  public boolean hasLostLocks() {
    return writable != null && writable.hasLostLocks();
  }

  @Override
  public void assumeUnchanged(KeyRange keys, long until) {
    if (writable != null) {
      writable.assumeUnchanged(keys, until);
    }
  }

  @Override
  public void commitAfterPresent() {
    if (writable != null) {
      writable.commitAfterPresent();
    }
  }

  @Override
  public void lockTimeout(LongSupplier millis) {
    if (writable != null) {
      writable.lockTimeout(millis);
    }
  }
}
