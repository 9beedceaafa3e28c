package io.halcyon.raftstorage.engine.cache;

import io.halcyon.core.key.StoredKey;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.VersionSlice;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.RocksDB;

/// Reads single records of a store's `newest` through the {@link RowCache}. Keeps that cache and
/// the store's {@link CachedRuns} consistent with writes.
///
/// Invariant: {@link #get} returns the record that RocksDB had at some moment during the call. The
/// cache is therefore invisible to readers that also read history or intents.
///
/// The writer reports each row before it writes its batch. During that time the cache is ahead of
/// the store, and readers neither use nor fill it. This is a sequence lock (Lameter, "Effective
/// Synchronization on Linux/NUMA Systems", 2005) whose readers fall back to RocksDB instead of
/// retrying.
///
/// Any thread may call {@link #get} and {@link #watch}. The other methods are for the writing
/// thread.
public final class NewestRows {
  private static final int GROUPS = 16;
  private static final int TABLE_PREFIX_BYTES = 1 + Integer.BYTES;

  private final Database database;
  private final RowCache cache;
  private final CachedRuns cachedRuns;

  /// Odd while a batch is being built and written.
  private final AtomicLong sequence = new AtomicLong();

  /// The cache owner id of each group of tables, so that a load invalidates only its own group.
  private final AtomicIntegerArray owners = new AtomicIntegerArray(GROUPS);

  public NewestRows(Database database, RowCache cache, CachedRuns cachedRuns) {
    this.cachedRuns = cachedRuns;
    this.database = database;
    this.cache = cache;
    invalidateRows();
  }

  /// Copies as much of a key's record as fits. Returns the record's full length, or {@link
  /// RocksDB#NOT_FOUND}.
  public int get(byte[] key, int offset, int length, byte[] target) {
    long before = sequence.get();
    ReadScope.View view = ReadScope.current().view();
    if ((before & 1) != 0 || (view != null && view.sequence() != before)) {
      return database.get(ColumnFamily.NEWEST, key, offset, length, target);
    }
    RowCacheStripe.CacheKey cacheKey = cacheKey(key, offset, length);
    int found = cache.get(cacheKey, target);
    if (found != RowCacheStripe.MISSING && sequence.get() == before) {
      return toRocksLength(found);
    }
    found = database.get(ColumnFamily.NEWEST, key, offset, length, target);
    if (found <= target.length) {
      // Cache absence too: an inserted key is looked up by its read, by its commit and when its
      // entry is applied.
      VersionSlice row =
          found == RocksDB.NOT_FOUND ? null : new VersionSlice().setNewest(target, found);
      cache.put(cacheKey, row, () -> sequence.get() == before);
    }
    return found;
  }

  /// Returns a number that changes with every batch. A snapshot may use the cache until the number
  /// changes.
  public long sequence() {
    return sequence.get();
  }

  private static int toRocksLength(int cachedLength) {
    return cachedLength == RowCacheStripe.ABSENT ? RocksDB.NOT_FOUND : cachedLength;
  }

  /// Returns a watch that sees every change in a range that is missing from a snapshot taken
  /// afterwards.
  public CachedRuns.Watch watch(byte[] start, byte[] end) {
    CachedRuns.Watch watch = cachedRuns.watch(start, end);
    if ((sequence.get() & 1) != 0) {
      // The batch in progress has already reported some of its keys.
      watch.invalidate();
    }
    return watch;
  }

  public CachedRuns cachedRuns() {
    return cachedRuns;
  }

  /// Begins a batch. {@link #endWrite} must follow once RocksDB has written or rejected it.
  public void beginWrite() {
    sequence.incrementAndGet();
  }

  /// As {@link #get}, for a key that the batch has not written yet. The writer may delegate this
  /// call to other threads while it waits for them.
  public int getForWriter(byte[] key, int offset, int length, byte[] target) {
    int found = cache.get(cacheKey(key, offset, length), target);
    return found == RowCacheStripe.MISSING
        ? database.get(ColumnFamily.NEWEST, key, offset, length, target)
        : toRocksLength(found);
  }

  /// Caches the record that the batch writes for the key.
  public void put(byte[] key, int offset, int length, VersionSlice row) {
    cache.put(cacheKey(key, offset, length), row, () -> true);
    cachedRuns.changing(key, offset, length);
  }

  /// Invalidates a key that the batch changes or removes.
  public void invalidate(byte[] key, int offset, int length) {
    cache.remove(cacheKey(key, offset, length));
    cachedRuns.changing(key, offset, length);
  }

  /// Invalidates all keys, because the batch may change any record or has failed.
  public void invalidateAll() {
    invalidateRows();
    cachedRuns.invalidateAll();
  }

  /// Invalidates the keys from `first` to `last`.
  public void invalidateRange(byte[] first, byte[] last) {
    int shared = Arrays.mismatch(first, last);
    if (shared >= (first[0] == StoredKey.SQL ? TABLE_PREFIX_BYTES : 1)) {
      owners.set(group(first, 0, first.length), cache.newOwner());
    } else {
      invalidateRows();
    }
    cachedRuns.changing(first, last);
  }

  private void invalidateRows() {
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

  public void endWrite() {
    sequence.incrementAndGet();
  }

  private RowCacheStripe.CacheKey cacheKey(byte[] key, int offset, int length) {
    return new RowCacheStripe.CacheKey(owners.get(group(key, offset, length)), key, offset, length);
  }
}
