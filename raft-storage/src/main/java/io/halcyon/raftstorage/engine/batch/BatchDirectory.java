package io.halcyon.raftstorage.engine.batch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.SpanIndex;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the headers of a store's batches in memory, by span, and caches the writes of a few.
///
/// The apply thread adds a header before it writes the batch, and removes it after it has deleted
/// the batch. The directory therefore always lists every stored batch. A listed batch whose writes
/// are absent is not yet prepared, or already resolved.
///
/// Thread-safe. Callers that read the store are inside its gate.
public final class BatchDirectory {
  private static final long CACHE_BYTES_MAX = 8 << 20;

  /// The headers that belong to the snapshot on which the thread reads.
  private static final ScopedValue<SpanIndex<StoredBatch>> PINNED = ScopedValue.newInstance();

  private final Database database;
  private volatile SpanIndex<StoredBatch> bySpan = SpanIndex.empty();

  @GuardedBy("this")
  private final Map<Key, StoredBatch> byName = new HashMap<>();

  @GuardedBy("this")
  private final SequencedMap<Key, BatchWrites> cache = new LinkedHashMap<>(16, 0.75f, true);

  /// This store's part of {@link #shared}.
  private final MemoryPool cached;

  private final MemoryPool shared;

  /// @param shared limits the caches of all stores, except for one batch in each
  public BatchDirectory(Database database, MemoryPool shared) {
    this.shared = shared;
    this.cached = shared.newSubpool(CACHE_BYTES_MAX);
    this.database = database;
    byte[] start = {MetaKeys.BATCH};
    byte[] end = {MetaKeys.BATCH + 1};
    try (var headers = new BoundedIterator(database, ColumnFamily.META, null, start, end)) {
      for (boolean valid = headers.seekToFirst(); valid; valid = headers.next()) {
        byte[] key = headers.key();
        add(new Key(Arrays.copyOfRange(key, 1, key.length)), headers.value());
      }
    }
  }

  /// Returns the headers, as of the thread's snapshot if it reads on one.
  public SpanIndex<StoredBatch> headers() {
    return PINNED.isBound() ? PINNED.get() : bySpan;
  }

  /// Runs `reads` on a snapshot, with the headers as they were when it was taken.
  ///
  /// @param sequence see {@link ReadScope.View}
  public <T> T onSnapshot(long sequence, Supplier<T> reads) {
    while (true) {
      SpanIndex<StoredBatch> before = bySpan;
      Optional<T> result =
          ReadScope.onSnapshot(
              database,
              sequence,
              () ->
                  before == bySpan
                      ? Optional.of(ScopedValue.where(PINNED, before).call(reads::get))
                      : Optional.empty());
      if (result.isPresent()) {
        return result.get();
      }
    }
  }

  synchronized void add(Key name, byte[] header) {
    StoredBatch batch = decoded("header", header, () -> StoredBatch.decode(name, header));
    remove(name);
    byName.put(name, batch);
    bySpan = bySpan.with(batch.span(), batch);
  }

  synchronized void remove(Key name) {
    StoredBatch batch = byName.remove(name);
    if (batch != null) {
      bySpan = bySpan.without(batch.span(), other -> other.name().equals(name));
    }
    BatchWrites writes = cache.remove(name);
    if (writes != null) {
      cached.release(writes.heapBytes());
    }
  }

  /// Returns the cache's memory; called when the store has been closed.
  public synchronized void clearCache() {
    cache.clear();
    cached.release(cached.bytes());
  }

  /// Returns a batch's writes; null if they are not stored.
  public @Nullable BatchWrites writes(Key name) {
    BatchWrites writes = cached(name);
    if (writes == null) {
      ReadScope.requireBlocking();
      writes = read(name);
      if (writes != null) {
        keep(name, writes);
      }
    }
    return writes;
  }

  /// Like {@link #writes}, for a batch that will not be needed again.
  @Nullable BatchWrites lastUse(Key name) {
    BatchWrites writes = cached(name);
    return writes == null ? read(name) : writes;
  }

  private synchronized @Nullable BatchWrites cached(Key name) {
    return cache.get(name);
  }

  private @Nullable BatchWrites read(Key name) {
    byte[] record =
        database.has(ColumnFamily.BATCHES)
            ? database.get(ColumnFamily.BATCHES, name.bytes())
            : null;
    return record == null ? null : decoded("writes", record, () -> new BatchWrites(record));
  }

  private synchronized void keep(Key name, BatchWrites writes) {
    if (byName.containsKey(name) && cache.putIfAbsent(name, writes) == null) {
      cached.forceReserve(writes.heapBytes());
      while ((cached.isExceeded() || shared.isExceeded()) && cache.size() > 1) {
        cached.release(cache.pollFirstEntry().getValue().heapBytes());
      }
    }
  }

  private <T> T decoded(String what, byte[] record, Supplier<T> decoder) {
    try {
      return decoder.get();
    } catch (IllegalArgumentException e) {
      String detail =
          "%s of an intent batch, of %d bytes: %s".formatted(what, record.length, e.getMessage());
      throw new HalcyonException(new Failure.Corrupted(database.shard(), detail), e);
    }
  }
}
