package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.store.StorageIdAllocator.UnreferencedStorage;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SessionReservation;
import io.halcyon.sql.storage.LocalRows;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.storage.WritePage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The keys and values of one session's temporary tables, in the router's memory. One transaction
/// at a time changes them in place, and keeps an undo log until it ends. Owned by the session's
/// thread.
final class TemporaryRows implements TableStorage, LocalRows {
  /// The memory overhead of an entry beyond its key and value.
  private static final int OVERHEAD_BYTES = 100;

  private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
  private final List<UndoRecord> undo = new ArrayList<>();
  private final Savepoints<Integer> savepoints = new Savepoints<>();
  private final ProcessMemory memory;
  private final SessionReservation reservation;
  // The part of the reservation that table definitions use, and the part of that for committed
  // definitions.
  private long definitions;
  private long committedDefinitions;

  /// @param before the key's previous value; null if it was absent
  private record UndoRecord(byte[] key, byte @Nullable [] before) {}

  /// All tables and one transaction's undo log together may use as much memory as a statement.
  TemporaryRows(ProcessMemory memory) {
    this.memory = memory;
    this.reservation = memory.newSessionReservation(SessionReservation.Use.TEMPORARY_TABLES);
  }

  @Override
  public boolean isLocal() {
    return true;
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    keys.forEach(key -> values.add(rows.get(key)));
    return values;
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    NavigableMap<byte[], byte[]> range = rows.subMap(request.start(), true, request.end(), false);
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    for (var entry : (request.reverse() ? range.descendingMap() : range).entrySet()) {
      if (keys.size() == request.limit()) {
        return new ScanPage(keys, values, true);
      }
      keys.add(entry.getKey());
      values.add(entry.getValue());
    }
    return new ScanPage(keys, values, false);
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return false;
  }

  @Override
  public ShardScan scanAtShards(
      List<KeyRange> ranges, byte[] fragment, List<WritePage.Write> writes) {
    throw new IllegalStateException("no shard has temporary rows");
  }

  /// Rows are changed in place, so no write is buffered.
  @Override
  public long writeCount() {
    return 0;
  }

  @Override
  public WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
    return WritePage.EMPTY;
  }

  /// No other session can have written the key, or can lock it.
  @Override
  public boolean hasWritten(byte[] key) {
    return true;
  }

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    return LockedRows.uncontended(get(keys));
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    return LockedRows.uncontended(get(keys));
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    return LockedRows.uncontended(get(keys));
  }

  @Override
  public void lockFirst(byte[] key, RowLock lock) {}

  @Override
  public void put(byte[] key, byte[] value) {
    putDerived(key, value);
  }

  @Override
  public void putKeepingKeys(byte[] key, byte[] value) {
    putDerived(key, value);
  }

  @Override
  public void delete(byte[] key) {
    putDerived(key, null);
  }

  @Override
  public void putDerived(byte[] key, byte @Nullable [] value) {
    // The previous value stays in the undo log, so its memory is not released.
    long more = size(key, value);
    if (reservation.bytes() + more > memory.statementBytesMax()) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "temporary tables take too much memory")
          .withDetail("The limit per session is %d bytes.".formatted(memory.statementBytesMax()));
    }
    change(more);
    undo.add(new UndoRecord(key, set(key, value)));
  }

  /// Deletes the entries of an index; with 0, all keys of the storage.
  void drop(int storageId, int index) {
    byte[] prefix = new UnreferencedStorage(storageId, index, false, 0).start();
    PrefixScan.forEach(this, prefix, (key, _) -> delete(key));
  }

  /// Reserves memory for definitions of `size` bytes in total. None is released before the
  /// transaction ends.
  void reserveDefinitions(long size) {
    if (size > definitions) {
      change(size - definitions);
      definitions = size;
    }
  }

  /// Records the size of the definitions that remain after a commit.
  void commitDefinitions(long size) {
    committedDefinitions = Math.min(size, definitions);
    releaseUncommittedDefinitions();
  }

  private void releaseUncommittedDefinitions() {
    change(committedDefinitions - definitions);
    definitions = committedDefinitions;
  }

  private void change(long count) {
    reservation.resize(reservation.bytes() + count);
  }

  private byte @Nullable [] set(byte[] key, byte @Nullable [] value) {
    return value == null ? rows.remove(key) : rows.put(key, value);
  }

  private static long size(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : OVERHEAD_BYTES + key.length + value.length;
  }

  void savepoint(String name) {
    savepoints.add(name, undo.size());
  }

  void rollbackTo(String name) {
    undoTo(savepoints.backTo(name));
  }

  void release(String name) {
    savepoints.release(name);
  }

  private void undoTo(int size) {
    while (undo.size() > size) {
      UndoRecord last = undo.removeLast();
      change(-size(last.key(), set(last.key(), last.before())));
    }
  }

  /// Discards the undo log after a commit.
  void commit() {
    undo.forEach(each -> change(-size(each.key(), each.before())));
    undo.clear();
    savepoints.clear();
  }

  /// Undoes the transaction's changes. Does nothing if it has committed.
  void rollback() {
    undoTo(0);
    savepoints.clear();
    releaseUncommittedDefinitions();
  }

  /// Removes all rows.
  void clear() {
    committedDefinitions = 0;
    rollback();
    rows.clear();
    reservation.resize(0);
  }
}
