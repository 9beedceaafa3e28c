package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.Commands;
import io.halcyon.sql.storage.KeyWrites;
import io.halcyon.sql.storage.RowLocks;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.storage.WritePage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cached table as one transaction reaches it (docs/internals/cached-tables.md). Reads come from
/// memory while the catalog lease allows it. Every write and exclusive row lock first takes the
/// table's lock, and a write makes the commit raise the table's version. Owned by the session's
/// thread.
final class CachedTable implements TableStorage {
  private final TableDescriptor table;
  private final TableStorage shards;
  private final SchemaBoundTransaction schema;
  private final CachedReads cache;
  private final TableLock tableLock;

  /// Takes the lock that a write of a cached table needs, unless it is held.
  @FunctionalInterface
  interface TableLock {
    /// @param writes whether the commit must also raise the table's version
    void acquire(TableDescriptor table, LockWait policy, boolean writes);
  }

  CachedTable(
      TableDescriptor table,
      TableStorage shards,
      SchemaBoundTransaction schema,
      TableLock tableLock) {
    this.table = table;
    this.shards = shards;
    this.schema = schema;
    this.cache = schema.cachedReads();
    this.tableLock = tableLock;
  }

  private StorageReads reader(boolean validated) {
    CachedReads.Copy copy = cache.servable(table);
    // The version stands for all rows, so a write must wait rather than fail a constraint's search.
    return copy == null || (validated && !cache.isSerializable() && !schema.joinWriters(table.id()))
        ? shards
        : schema.serve(copy, validated);
  }

  @Override
  public boolean isLocal() {
    return cache.loaded(table) != null;
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    return reader(cache.validatesReads()).get(keys);
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    return reader(cache.validatesReads()).getEntries(keys, rows);
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    return reader(true).getValidated(key);
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return reader(false).peek(keys);
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    schema.onScan(request.start());
    return reader(cache.validatesReads()).scan(request);
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    request.ranges().forEach(range -> schema.onScan(range.start()));
    return reader(cache.validatesReads()).scanAll(request);
  }

  @Override
  public long readTimestamp() {
    return shards.readTimestamp();
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return cache.servable(table) == null && shards.canScanAtShards(range);
  }

  @Override
  public ShardScan scanAtShards(
      List<KeyRange> ranges, byte[] fragment, List<WritePage.Write> buffered) {
    return shards.scanAtShards(ranges, fragment, buffered);
  }

  @Override
  public long writeCount() {
    return shards.writeCount();
  }

  @Override
  public WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
    return shards.writesIn(range, countMax, bytesMax);
  }

  @Override
  public boolean hasWritten(byte[] key) {
    return shards.hasWritten(key);
  }

  @Override
  public long[] commandsOf(List<byte[]> keys) {
    return shards.commandsOf(keys);
  }

  @Override
  public Commands commands() {
    return shards.commands();
  }

  /// A writer of the table waits for the transactions among its writers, and their commits validate
  /// its version. That protects a referenced key as `KEY_SHARE` does.
  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    CachedReads.Copy copy = strength == LockStrength.KEY_SHARE ? cache.servable(table) : null;
    if (copy == null || !schema.joinWriters(table.id())) {
      return locker(strength, policy).lock(keys, strength, policy, existingOnly);
    }
    LockedRows found = LockedRows.uncontended(schema.serve(copy, false).get(keys));
    for (int i = 0; i < keys.size(); i++) {
      found.changed()[i] = found.values().get(i) == null;
    }
    return found;
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    return locker(lock.strength(), lock.policy()).lockRows(keys, lock);
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    return locker(LockStrength.NO_KEY_UPDATE, LockWait.WAIT).lockForInsert(keys, kind);
  }

  /// A row is locked only after the table.
  @Override
  public void lockFirst(byte[] key, RowLock lock) {}

  private RowLocks locker(LockStrength strength, LockWait policy) {
    if (strength == LockStrength.UPDATE || strength == LockStrength.NO_KEY_UPDATE) {
      tableLock.acquire(table, policy, false);
    }
    return shards;
  }

  private KeyWrites writer() {
    tableLock.acquire(table, LockWait.WAIT, true);
    return shards;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    writer().put(key, value);
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    writer().putKeepingKeys(key, value);
  }

  @Override
  public void putDerived(byte[] key, byte @Nullable [] value) {
    writer().putDerived(key, value);
  }

  @Override
  public void delete(byte[] key) {
    writer().delete(key);
  }
}
