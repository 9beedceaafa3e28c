package io.halcyon.raftstorage.engine;

import io.halcyon.core.key.StoredKey;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.RocksDB;

/// Reads single records of a store's `newest` through the {@link RowCache}, and keeps that and the
/// store's {@link Stretches} true.
///
/// Invariant: {@link #get} returns what RocksDB had at some moment during the call, so that readers
/// who also look at history or intents cannot tell that there is a cache.
///
/// The writer tells of each row before it writes its batch. Meanwhile the cache is ahead of the
/// store, and readers neither use nor fill it: a sequence lock (Lameter, "Effective Synchronization
/// on Linux/NUMA Systems", 2005) whose readers go to RocksDB instead of trying again.
///
/// {@link #get} and {@link #watch} may be called by any thread, the rest by the one that writes.
final class NewestRows {
  private static final int GROUPS = 16;
  private static final int TABLE_PREFIX_BYTES = 1 + Integer.BYTES;

  private final Database database;
  private final RowCache cache;
  private final Stretches stretches;

  /// Odd while a batch is being made and written.
  private final AtomicLong sequence = new AtomicLong();

  /// The cache's owner of each group of tables, so that a load invalidates only its own group.
  private final AtomicIntegerArray owners = new AtomicIntegerArray(GROUPS);

  NewestRows(Database database, RowCache cache, Stretches stretches) {
    this.stretches = stretches;
    this.database = database;
    this.cache = cache;
    forgetRows();
  }

  /// Copies as much of a key's record as fits; returns its whole length, or {@link
  /// RocksDB#NOT_FOUND}.
  int get(byte[] key, int offset, int length, byte[] target) {
    long before = sequence.get();
    ReadScope.View view = ReadScope.current().view();
    if ((before & 1) != 0 || (view != null && view.sequence() != before)) {
      return database.get(ColumnFamily.NEWEST, key, offset, length, target);
    }
    RowRing.Name name = name(key, offset, length);
    int found = cache.get(name, target);
    if (found != RowRing.MISSING && sequence.get() == before) {
      return asOfRocks(found);
    }
    found = database.get(ColumnFamily.NEWEST, key, offset, length, target);
    if (found <= target.length) {
      // Absence, too: a key that is inserted is looked for by its read, its commit and its entry.
      VersionSlice row =
          found == RocksDB.NOT_FOUND ? null : new VersionSlice().setNewest(target, found);
      cache.put(name, row, () -> sequence.get() == before);
    }
    return found;
  }

  /// Returns a number that changes with every batch. The cache serves a snapshot until then.
  long sequence() {
    return sequence.get();
  }

  private static int asOfRocks(int cachedLength) {
    return cachedLength == RowRing.ABSENT ? RocksDB.NOT_FOUND : cachedLength;
  }

  /// Returns a watch that knows of every change in a range which a snapshot taken next lacks.
  Stretches.Watch watch(byte[] start, byte[] end) {
    Stretches.Watch watch = stretches.watch(start, end);
    if ((sequence.get() & 1) != 0) {
      // The batch under way has told of some of its keys already.
      watch.spoil();
    }
    return watch;
  }

  Stretches stretches() {
    return stretches;
  }

  /// Begins a batch; {@link #endWrite} must follow once RocksDB has it, or has refused it.
  void beginWrite() {
    sequence.incrementAndGet();
  }

  /// As {@link #get}, of a key that the batch has not touched yet. The writer may have other
  /// threads call it while it waits.
  int beforeWrite(byte[] key, int offset, int length, byte[] target) {
    int found = cache.get(name(key, offset, length), target);
    return found == RowRing.MISSING
        ? database.get(ColumnFamily.NEWEST, key, offset, length, target)
        : asOfRocks(found);
  }

  /// Takes note that the batch makes this the key's record.
  void written(byte[] key, int offset, int length, VersionSlice row) {
    cache.put(name(key, offset, length), row, () -> true);
    stretches.changing(key, offset, length);
  }

  /// Takes note that the batch changes or removes the key's record.
  void forget(byte[] key, int offset, int length) {
    cache.remove(name(key, offset, length));
    stretches.changing(key, offset, length);
  }

  /// Takes note that the batch changes any records, or has not been written after all.
  void forgetAll() {
    forgetRows();
    stretches.forgetAll();
  }

  /// Takes note that any records from `first` to `last` change.
  void forgetRange(byte[] first, byte[] last) {
    int shared = Arrays.mismatch(first, last);
    if (shared >= (first[0] == StoredKey.SQL ? TABLE_PREFIX_BYTES : 1)) {
      owners.set(group(first, 0, first.length), cache.newOwner());
    } else {
      forgetRows();
    }
    stretches.changing(first, last);
  }

  private void forgetRows() {
    int owner = cache.newOwner();
    for (int group = 0; group < GROUPS; group++) {
      owners.set(group, owner);
    }
  }

  private static int group(byte[] key, int offset, int length) {
    return length >= TABLE_PREFIX_BYTES && key[offset] == StoredKey.SQL
        ? 1 + Byte.toUnsignedInt(key[offset + TABLE_PREFIX_BYTES - 1]) % (GROUPS - 1)
        : 0;
  }

  void endWrite() {
    sequence.incrementAndGet();
  }

  private RowRing.Name name(byte[] key, int offset, int length) {
    return new RowRing.Name(owners.get(group(key, offset, length)), key, offset, length);
  }
}
