package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/// A RocksDB iterator with native bounds and a reused key buffer. The bounds keep it from scanning
/// tombstones outside the range. It checks the status whenever the iteration ends, because an
/// iterator that hits a damaged block looks exhausted.
///
/// Used by one thread, inside the database's gate.
public final class BoundedIterator implements AutoCloseable {
  private static final int INITIAL_KEY_BYTES = 128;

  /// Without readahead, each 8 KiB block costs a system call.
  private static final int READ_AHEAD_BYTES = 128 << 10;

  /// The cost of opening an iterator, in iterator steps.
  private static final int OPEN_STEPS = 16;

  /// A cache-only step fails after skipping this many tombstones.
  private static final int SKIPPED_MAX = 4096;

  private final ReadScope scope = ReadScope.current();
  private final Database database;
  private final List<AutoCloseable> owned = new ArrayList<>(4);
  private final RocksIterator iterator;
  private final boolean mayGiveUp;
  private boolean failed;
  private byte[] key = new byte[INITIAL_KEY_BYTES];
  private int keyLength;
  private boolean gaveUp;

  /// Whether reads fill the block cache.
  public enum Caching {
    FILL,
    /// Bypasses the cache. A scan of a whole store would evict the blocks that clients read.
    BYPASS
  }

  /// Opens an iterator that fills the block cache.
  public BoundedIterator(
      Database database,
      ColumnFamily family,
      @Nullable Snapshot snapshot,
      byte[] lower,
      byte @Nullable [] upper) {
    this(database, family, snapshot, lower, upper, Caching.FILL);
  }

  /// @param snapshot the snapshot to read; null for the current state. The snapshot of the thread's
  ///   {@link ReadScope} takes precedence
  /// @param lower first key; empty for none
  /// @param upper key after the last; null for none
  public BoundedIterator(
      Database database,
      ColumnFamily family,
      @Nullable Snapshot snapshot,
      byte[] lower,
      byte @Nullable [] upper,
      Caching caching) {
    this(database, family, snapshot, lower, upper, caching, 0);
  }

  /// Opens an iterator over the current state that ends early where one step would skip more than
  /// this many tombstones; see {@link #hasGivenUp}. Not for a cache-only scope.
  public static BoundedIterator skippingAtMost(
      int tombstones, Database database, ColumnFamily family, byte[] lower, byte[] upper) {
    return new BoundedIterator(database, family, null, lower, upper, Caching.FILL, tombstones);
  }

  /// @param skippedMax 0 for no limit
  private BoundedIterator(
      Database database,
      ColumnFamily family,
      @Nullable Snapshot snapshot,
      byte[] lower,
      byte @Nullable [] upper,
      Caching caching,
      int skippedMax) {
    this.database = database;
    this.mayGiveUp = skippedMax > 0;
    scope.charge(OPEN_STEPS);
    ReadOptions options = own(new ReadOptions().setVerifyChecksums(true));
    if (mayGiveUp) {
      options.setMaxSkippableInternalKeys(skippedMax);
    }
    if (caching == Caching.BYPASS) {
      options.setFillCache(false).setReadaheadSize(READ_AHEAD_BYTES);
    }
    if (scope.isCacheOnly()) {
      cacheOnly(options);
    } else {
      database.beforeBlockingRead();
    }
    ReadScope.View view = scope.view();
    if (view != null) {
      options.setSnapshot(view.snapshot());
    } else if (snapshot != null) {
      options.setSnapshot(snapshot);
    }
    if (lower.length > 0) {
      options.setIterateLowerBound(own(new Slice(lower)));
    }
    if (upper != null) {
      options.setIterateUpperBound(own(new Slice(upper)));
    }
    iterator = own(database.newIterator(family, options));
  }

  private BoundedIterator(Database database, SharedIterator shared, RocksIterator lent) {
    this.database = database;
    this.iterator = lent;
    this.mayGiveUp = false;
    owned.add(() -> shared.release(failed));
  }

  /// Opens an iterator over the current state of `newest`, or borrows the one that the thread's
  /// {@linkplain ReadScope#sharingIterator scans share}.
  ///
  /// @param writes a number that changes with every write to the store, read before this call
  public static BoundedIterator overNewest(
      Database database, long writes, byte[] lower, byte @Nullable [] upper) {
    ReadScope scope = ReadScope.current();
    SharedIterator shared = scope.sharedIterator();
    if (shared != null) {
      scope.charge(OPEN_STEPS);
      RocksIterator lent = shared.lend(database, writes, lower, upper);
      if (lent != null) {
        return new BoundedIterator(database, shared, lent);
      }
    }
    return new BoundedIterator(database, ColumnFamily.NEWEST, null, lower, upper);
  }

  /// Makes an iterator fail instead of reading the disk or skipping many tombstones.
  static ReadOptions cacheOnly(ReadOptions options) {
    return options.setReadTier(ReadTier.BLOCK_CACHE_TIER).setMaxSkippableInternalKeys(SKIPPED_MAX);
  }

  public boolean seekToFirst() {
    iterator.seekToFirst();
    return load();
  }

  public boolean seekToLast() {
    iterator.seekToLast();
    return load();
  }

  public boolean seek(byte[] target) {
    iterator.seek(target);
    return load();
  }

  /// Moves to the last key at or before `target`.
  public boolean seekBack(byte[] target) {
    iterator.seekForPrev(target);
    return load();
  }

  public boolean next() {
    iterator.next();
    return load();
  }

  public boolean prev() {
    iterator.prev();
    return load();
  }

  /// Returns the buffer that holds the current key in its first {@link #keyLength} bytes.
  public byte[] keyBuffer() {
    return key;
  }

  public int keyLength() {
    return keyLength;
  }

  public byte[] key() {
    return Arrays.copyOf(key, keyLength);
  }

  public byte[] value() {
    byte[] value = iterator.value();
    scope.copied(keyLength + value.length);
    return value;
  }

  /// Copies as much of the value as fits, and returns the value's full length.
  public int value(byte[] target) {
    return iterator.value(target);
  }

  /// Returns whether a step has ended at the limit of {@link #skippingAtMost}.
  public boolean hasGivenUp() {
    return gaveUp;
  }

  private boolean load() {
    scope.charge(1);
    if (!iterator.isValid()) {
      keyLength = 0;
      try {
        iterator.status();
      } catch (RocksDBException e) {
        failed = true;
        gaveUp =
            mayGiveUp && e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
        if (!gaveUp) {
          throw database.failure(e);
        }
      }
      return false;
    }
    keyLength = iterator.key(key);
    if (keyLength > key.length) {
      key = new byte[2 * keyLength];
      keyLength = iterator.key(key);
    }
    return true;
  }

  private <T extends AutoCloseable> T own(T resource) {
    owned.add(resource);
    return resource;
  }

  @Override
  public void close() {
    for (AutoCloseable resource : owned.reversed()) {
      NativeResources.close(resource);
    }
    owned.clear();
  }
}
