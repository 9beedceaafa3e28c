package io.halcyon.raftstorage.engine.cache;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.concurrent.atomic.AtomicLongArray;

/// An in-memory filter that avoids reads of request outcomes that do not exist. Each write looks up
/// its own request id (T3), and nearly all of these lookups miss.
///
/// A session's requests arrive mostly in ascending order. For each session hash, the filter holds
/// the greatest stored `bucket | sequence`, and any request above that is new. A request below it,
/// or one that shares its hash with a busier session, is looked up in the store.
///
/// Thread-safe.
public final class OutcomeFilter {
  private static final int SLOT_BITS = 10;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
  private static final long SEQUENCE_MAX = 0xFFFF_FFFFL;

  private final AtomicLongArray maxRanks = new AtomicLongArray(1 << SLOT_BITS);

  /// Initializes every slot to the end of the store's last bucket.
  public OutcomeFilter(Database database) {
    long maxRank = -1;
    try (var outcomes =
        new BoundedIterator(database, ColumnFamily.OUTCOMES, null, new byte[0], null)) {
      if (outcomes.seekToLast()) {
        maxRank = rank(outcomes.keyBuffer(), 0) | SEQUENCE_MAX;
      }
    }
    for (int slot = 0; slot < maxRanks.length(); slot++) {
      maxRanks.set(slot, maxRank);
    }
  }

  /// Records a key of {@link ColumnFamily#OUTCOMES} before it is written.
  public void add(byte[] key, int at) {
    maxRanks.accumulateAndGet(slot(key, at), rank(key, at), Math::max);
  }

  /// Returns false if the store definitely has no record with the key.
  public boolean mayContain(byte[] key) {
    return rank(key, 0) <= maxRanks.get(slot(key, 0));
  }

  private static int slot(byte[] key, int at) {
    long session = (long) Layout.LONG.get(key, at + Layout.BUCKET_BYTES);
    return (int) ((session * GOLDEN_RATIO) >>> (Long.SIZE - SLOT_BITS));
  }

  private static long rank(byte[] key, int at) {
    long bucket = (int) Layout.INT.get(key, at);
    long sequence = (long) Layout.LONG.get(key, at + Layout.BUCKET_BYTES + Long.BYTES);
    return (bucket << Integer.SIZE) | (sequence & SEQUENCE_MAX);
  }
}
