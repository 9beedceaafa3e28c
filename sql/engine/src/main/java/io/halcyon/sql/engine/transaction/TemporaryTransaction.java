package io.halcyon.sql.engine.transaction;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.WritePage.Write;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A transaction that keeps the rows of temporary tables in its session, and delegates all other
/// keys to the store. The ranges of one call must be all temporary or all stored. Owned by one
/// thread at a time, except {@link #cancel}.
final class TemporaryTransaction extends ForwardingTransaction {
  private final TemporaryRows rows;

  TemporaryTransaction(StorageTransaction inner, TemporaryRows rows) {
    super(inner);
    this.rows = rows;
  }

  private static boolean temporary(List<byte[]> keys) {
    return Lists.any(keys, TemporaryRows::isTemporaryKey);
  }

  /// Reads a mix of temporary and stored keys, as the checks of several foreign keys do.
  private List<byte @Nullable []> mixed(
      List<byte[]> keys, Function<List<byte[]>, List<byte @Nullable []>> store) {
    List<byte[]> lasting = Lists.filter(keys, key -> !TemporaryRows.isTemporaryKey(key));
    if (lasting.isEmpty()) {
      return rows.get(keys);
    }
    Iterator<byte @Nullable []> stored = store.apply(lasting).iterator();
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    keys.forEach(key ->
        values.add(
            TemporaryRows.isTemporaryKey(key) ? rows.get(List.of(key)).getFirst() : stored.next()));
    return values;
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    return temporary(keys) ? mixed(keys, inner::get) : inner.get(keys);
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint hint) {
    return temporary(keys) ? get(keys) : inner.getEntries(keys, hint);
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    return TemporaryRows.isTemporaryKey(key)
        ? rows.get(List.of(key)).getFirst()
        : inner.getValidated(key);
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return temporary(keys) ? mixed(keys, inner::peek) : inner.peek(keys);
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    return TemporaryRows.isTemporaryKey(request.start()) ? rows.scan(request) : inner.scan(request);
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    return TemporaryRows.isTemporaryKey(request.ranges().getFirst().start())
        ? rows.scanAll(request)
        : inner.scanAll(request);
  }

  @Override
  public boolean hasWritten(byte[] key) {
    return TemporaryRows.isTemporaryKey(key) || inner.hasWritten(key);
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return !TemporaryRows.isTemporaryKey(range.start()) && inner.canScanAtShards(range);
  }

  @Override
  public ShardScan scanAtShards(List<KeyRange> ranges, byte[] fragment, List<Write> writes) {
    return inner.scanAtShards(ranges, fragment, writes);
  }

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    // No other session can lock temporary rows, and SKIP LOCKED reads only one table at a time.
    return temporary(keys)
        ? LockedRows.uncontended(
            mixed(keys, lasting -> inner.lock(lasting, strength, policy, existingOnly).values()))
        : inner.lock(keys, strength, policy, existingOnly);
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    return temporary(keys)
        ? lock(keys, lock.strength(), lock.policy(), true)
        : inner.lockRows(keys, lock);
  }

  @Override
  public void lockFirst(byte[] key, RowLock lock) {
    if (!TemporaryRows.isTemporaryKey(key)) {
      inner.lockFirst(key, lock);
    }
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    // The keys belong to one table.
    return temporary(keys)
        ? LockedRows.uncontended(rows.get(keys))
        : inner.lockForInsert(keys, kind);
  }

  @Override
  public void prefetch(List<byte[]> reads, List<KeyLock> locks) {
    if (!temporary(reads) && !temporary(Lists.map(locks, KeyLock::key))) {
      inner.prefetch(reads, locks);
    }
  }

  @Override
  public boolean assumeAbsent(List<byte[]> keys) {
    return !temporary(keys) && inner.assumeAbsent(keys);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    if (TemporaryRows.isTemporaryKey(key)) {
      rows.put(key, value);
    } else {
      inner.put(key, value);
    }
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    if (TemporaryRows.isTemporaryKey(key)) {
      rows.put(key, value);
    } else {
      inner.putKeepingKeys(key, value);
    }
  }

  @Override
  public void delete(byte[] key) {
    if (TemporaryRows.isTemporaryKey(key)) {
      rows.put(key, null);
    } else {
      inner.delete(key);
    }
  }

  @Override
  public void putDerived(byte[] key, byte @Nullable [] value) {
    if (TemporaryRows.isTemporaryKey(key)) {
      rows.put(key, value);
    } else {
      inner.putDerived(key, value);
    }
  }

  @Override
  public void savepoint(String name) {
    rows.savepoint(name);
    inner.savepoint(name);
  }

  @Override
  public void rollbackTo(String name) {
    inner.rollbackTo(name);
    rows.rollbackTo(name);
  }

  @Override
  public void release(String name) {
    inner.release(name);
    rows.release(name);
  }

  @Override
  public long commit(long notAfter) {
    boolean committed = false;
    try {
      long at = inner.commit(notAfter);
      committed = true;
      return at;
    } finally {
      if (committed) {
        rows.commit();
      } else {
        rows.rollback();
      }
    }
  }

  @Override
  public void rollback() {
    rows.rollback();
    inner.rollback();
  }
}
