package io.halcyon.sql.engine.transaction;

import io.halcyon.core.command.VersionLog;
import io.halcyon.core.command.Versioned;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.catalog.store.StorageIdAllocator.UnreferencedStorage;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SessionReservation;
import io.halcyon.sql.storage.Commands;
import io.halcyon.sql.storage.LocalRows;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.storage.WritePage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The keys and values of one session's temporary tables, in the router's memory. One transaction
/// at a time changes them in place, and keeps the versions that its readers and savepoints need.
/// Owned by the session's thread.
final class TemporaryRows implements TableStorage, LocalRows {
  /// The memory overhead of an entry beyond its key and value.
  private static final int OVERHEAD_BYTES = 100;

  /// The savepoint at the transaction's start.
  private static final long START = 1;

  private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
  // The keys that the transaction has written. The oldest version of each is the committed one.
  private final NavigableMap<byte[], Version> written = new TreeMap<>(Arrays::compareUnsigned);
  private final Savepoints<Long> savepoints = new Savepoints<>();
  private VersionLog<byte[]> versions = newLog();
  private Commands commands = new Commands();
  private long lastWrite;
  private boolean used;
  private final ProcessMemory memory;
  private final SessionReservation reservation;
  // The part of the reservation that table definitions use, and the part of that for committed
  // definitions.
  private long definitions;
  private long committedDefinitions;

  /// @param value null if the key is absent
  /// @param bytes the size of this version and the older ones
  private record Version(
      byte[] key, byte @Nullable [] value, long command, @Nullable Version older, long bytes)
      implements Versioned<Version> {
    Version(byte[] key, byte @Nullable [] value, long command, @Nullable Version older) {
      this(key, value, command, older, size(key, value) + (older == null ? 0 : older.bytes));
    }

    @Override
    public Version withOlder(@Nullable Version other) {
      return new Version(key, value, command, other);
    }
  }

  /// All tables and one transaction's older versions together may use as much memory as a
  /// statement.
  TemporaryRows(ProcessMemory memory) {
    this.memory = memory;
    this.reservation = memory.newSessionReservation(SessionReservation.Use.TEMPORARY_TABLES);
  }

  private static VersionLog<byte[]> newLog() {
    VersionLog<byte[]> log = new VersionLog<>();
    var _ = log.savepoint();
    return log;
  }

  /// Returns these rows, for the transaction with the given commands.
  TemporaryRows in(Commands current) {
    commands = current;
    return this;
  }

  @Override
  public Commands commands() {
    return commands;
  }

  @Override
  public boolean isLocal() {
    return true;
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    keys.forEach(key -> values.add(visible(key, rows.get(key))));
    return values;
  }

  private boolean seesAllWrites() {
    return commands.reading() > lastWrite;
  }

  private byte @Nullable [] visible(byte[] key, byte @Nullable [] newest) {
    Version version = seesAllWrites() ? null : Versioned.asOf(written.get(key), commands.reading());
    return version == null ? newest : version.value();
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    Iterator<Map.Entry<byte[], byte[]>> present = within(rows, request).entrySet().iterator();
    // A key that a later command has deleted is only among the written ones.
    Iterator<byte[]> others =
        seesAllWrites()
            ? Collections.emptyIterator()
            : within(written, request).keySet().iterator();
    Map.Entry<byte[], byte[]> row = present.hasNext() ? present.next() : null;
    byte[] other = others.hasNext() ? others.next() : null;
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    while (row != null || other != null) {
      int order =
          row == null
              ? 1
              : other == null
                  ? -1
                  : Arrays.compareUnsigned(row.getKey(), other) * (request.reverse() ? -1 : 1);
      byte[] key = row != null && order < 0 ? row.getKey() : Objects.requireNonNull(other);
      byte[] value = row != null && order < 0 ? row.getValue() : visible(key, null);
      if (value != null && keys.size() == request.limit()) {
        return new ScanPage(keys, values, true);
      }
      if (value != null) {
        keys.add(key);
        values.add(value);
      }
      row = order > 0 ? row : present.hasNext() ? present.next() : null;
      other = order < 0 ? other : others.hasNext() ? others.next() : null;
    }
    return new ScanPage(keys, values, false);
  }

  private static <V> NavigableMap<byte[], V> within(
      NavigableMap<byte[], V> all, ScanRequest request) {
    NavigableMap<byte[], V> range = all.subMap(request.start(), true, request.end(), false);
    return request.reverse() ? range.descendingMap() : range;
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
  public long[] commandsOf(List<byte[]> keys) {
    return keys.stream()
        .map(written::get)
        .mapToLong(last -> last == null || last.command() == 0 ? UNWRITTEN : last.command())
        .toArray();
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
    Version before =
        Objects.requireNonNullElseGet(
            written.get(key), () -> new Version(key, rows.get(key), 0, null));
    used = true;
    lastWrite = versions.numberOf(commands.writing());
    Version write = versions.add(key, new Version(key, value, lastWrite, before));
    long more = write.bytes() - before.bytes();
    if (reservation.bytes() + more > memory.statementBytesMax()) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "temporary tables take too much memory")
          .withDetail("The limit per session is %d bytes.".formatted(memory.statementBytesMax()));
    }
    change(more);
    set(write);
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

  private void set(Version newest) {
    written.put(newest.key(), newest);
    if (newest.value() == null) {
      rows.remove(newest.key());
    } else {
      rows.put(newest.key(), newest.value());
    }
  }

  private static long size(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : OVERHEAD_BYTES + key.length + value.length;
  }

  void savepoint(String name) {
    used = true;
    savepoints.add(name, versions.savepoint());
  }

  void rollbackTo(String name) {
    long savepoint = savepoints.backTo(name);
    versions.rollbackTo(savepoint, key -> restore(key, savepoint));
  }

  void release(String name) {
    versions.release(savepoints.backTo(name));
    savepoints.release(name);
  }

  private void restore(byte[] key, long savepoint) {
    Version newest = written.get(key);
    Version restored = Versioned.asOf(newest, savepoint);
    // A write that has exceeded the limit has left no version.
    if (newest != null && restored != null) {
      change(restored.bytes() - newest.bytes());
      set(restored);
    }
  }

  /// Discards the older versions after a commit.
  void commit() {
    if (!used) {
      return;
    }
    used = false;
    written.forEach((key, last) -> change(size(key, last.value()) - last.bytes()));
    written.clear();
    savepoints.clear();
    versions = newLog();
    lastWrite = 0;
  }

  /// Undoes the transaction's changes. Does nothing if it has committed.
  void rollback() {
    versions.rollbackTo(START, key -> restore(key, START));
    commit();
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
