package io.halcyon.raftstorage.engine.export;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.wire.PairReader;
import io.halcyon.raftstorage.engine.export.SpanLog.Chunk;
import io.halcyon.raftstorage.engine.export.SpanLog.Span;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MovedRecord;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.Ingestion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// An in-memory index of a store's recently written keys, so that a continuous backup reads only
/// those keys. Followers maintain it too, in case they become leader.
///
/// The latest writes are indexed by key. Older ones are merged into one span per SQL index and
/// chunk, and the oldest are evicted. Less memory thus causes more reads, but never a missed
/// change.
///
/// Written by the apply thread. Thread-safe.
public final class RecentWrites {
  /// The merged spans may use the keys' memory budget divided by this.
  private static final int MERGED_DIVISOR = 4;

  private final Budget budget;

  // Guarded by this object's lock.
  private final SpanLog keys = new SpanLog();
  private final SpanLog merged = new SpanLog();
  private long completeAfter;

  /// The memory budget of a node, divided equally among its stores. Thread-safe.
  public static final class Budget {
    private static final long SHARE_BYTES_MAX = 8 << 20;

    private final long bytes;
    private final Set<RecentWrites> users = ConcurrentHashMap.newKeySet();

    public Budget(long bytes) {
      this.bytes = bytes;
    }

    /// @param written an upper bound on all timestamps in the store
    public RecentWrites open(long written) {
      RecentWrites opened = new RecentWrites(this, written);
      users.add(opened);
      return opened;
    }

    private long share() {
      return Math.min(SHARE_BYTES_MAX, bytes / Math.max(1, users.size()));
    }
  }

  private RecentWrites(Budget budget, long written) {
    this.budget = budget;
    this.completeAfter = written;
  }

  /// Indexes an entry before it is applied, and leaves it rewound. Deletions are not indexed,
  /// because history has them.
  public synchronized void add(EntryReader entry) {
    byte[] buffer = entry.buffer();
    entry.rewind();
    while (entry.next()) {
      EffectKind kind = entry.kind();
      if (kind == EffectKind.PUT) {
        keys.add(buffer, entry.keyOffset(), entry.keyLength(), entry.timestamp());
      } else if (kind == EffectKind.LOAD) {
        PairReader pairs = new PairReader(buffer, entry.valueOffset(), entry.valueLength());
        while (pairs.next()) {
          keys.add(buffer, pairs.keyOffset(), pairs.keyLength(), entry.timestamp());
        }
      } else if (kind == EffectKind.INGEST) {
        Ingestion file = Ingestion.at(entry);
        keys.add(new Span(file.first(), file.last(), file.timestamp()));
      } else if (kind == EffectKind.RECORD_PUT
          && MovedRecord.family(entry) == ColumnFamily.NEWEST) {
        keys.add(
            buffer, entry.keyOffset() + 1, entry.keyLength() - 1, MovedRecord.timestamp(entry));
      }
    }
    entry.rewind();
    shrinkTo(budget.share());
  }

  private void shrinkTo(long bytes) {
    while (keys.fullBytes() > bytes) {
      Map<Long, Span> byIndex = new HashMap<>();
      keys.removeOldest().forEach(span -> byIndex.merge(index(span.first()), span, Span::union));
      byIndex.values().forEach(merged::add);
    }
    while (merged.fullBytes() > bytes / MERGED_DIVISOR) {
      completeAfter = Math.max(completeAfter, merged.removeOldest().maxTimestamp());
    }
  }

  /// Returns the table and index of a SQL key; 0 for any other.
  private static long index(byte[] key) {
    return key.length >= Long.BYTES && key[0] == StoredKey.SQL
        ? (long) Layout.LONG.get(key, 0) >>> (Byte.SIZE * (Long.BYTES - StoredKey.SQL_PREFIX_BYTES))
        : 0;
  }

  /// Returns spans, ordered by their first keys, that contain every key from `start` on whose
  /// newest version is above a timestamp; null if that is not known.
  @Nullable Queue<Span> after(long timestamp, byte[] start) {
    List<Chunk> chunks = new ArrayList<>();
    synchronized (this) {
      if (timestamp < completeAfter) {
        return null;
      }
      chunks.addAll(merged.after(timestamp));
      chunks.addAll(keys.after(timestamp));
    }
    // A page may need only the first few, so they are not sorted.
    Queue<Span> spans =
        new PriorityQueue<>(Comparator.comparing(Span::first, Arrays::compareUnsigned));
    for (Chunk chunk : chunks) {
      chunk.forEach(span -> {
        if (span.timestamp() > timestamp && Arrays.compareUnsigned(span.last(), start) >= 0) {
          spans.add(span);
        }
      });
    }
    return spans;
  }

  /// Releases this store's part of the memory budget.
  public void close() {
    budget.users.remove(this);
  }
}
