package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.sql.catalog.ObjectCounts;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What one process knows of the stored bytes of a database or role that has a limit: the shards'
/// last measurement, plus the process's own writes since. Writes trigger the measurements, so an
/// idle tenant costs nothing, and a write is refused only on a recent and precise one.
///
/// Thread-safe; the fields are guarded by `this`, which is never held during a measurement.
final class StorageAccount {
  private static final Logger log = LoggerFactory.getLogger(StorageAccount.class);

  /// The blocks that a shard reads for a rough and for a precise measurement.
  static final int ROUGH_BLOCKS = 32;

  static final int PRECISE_BLOCKS = 512;

  /// The ages at which a measurement is repeated in the background, below and above half of the
  /// limit. At twice that age, writes wait for the next one.
  private static final long FAR_AGE_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long NEAR_AGE_NANOS = Duration.ofSeconds(4).toNanos();

  /// A measurement justifies refusals for ten times as long as it took, but at least this long.
  private static final long RECENT_NANOS = Duration.ofSeconds(1).toNanos();

  /// Shards resolve a large transaction's intents after its commit, and a measurement misses them
  /// until then. For this long, the process's own count is better.
  private static final long SETTLE_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long LARGE_BYTES = 64 << 10;

  /// An unavailable shard must not stop the writes to the others.
  private static final Duration WAIT_MAX = Duration.ofSeconds(2);

  private final int holder;
  private final Storage storage;
  private final Supplier<CatalogSnapshot> catalog;
  private final PhysicalClock clock;

  /// The growth by transactions and jobs that have not ended.
  final AtomicLong uncommitted = new AtomicLong();

  private Map<StoredRange, Long> sizes = new HashMap<>();
  private long total;
  private long grown;
  private boolean known;
  private boolean precise;
  private long measuredNanos;
  private long tookNanos;
  private long settledNanos;
  private @Nullable CompletableFuture<Boolean> running;

  /// @param catalog supplies the newest committed catalog
  StorageAccount(
      int holder, Storage storage, Supplier<CatalogSnapshot> catalog, PhysicalClock clock) {
    this.holder = holder;
    this.storage = storage;
    this.catalog = catalog;
    this.clock = clock;
    this.settledNanos = clock.monotonicNanos();
  }

  /// Returns the stored bytes, as precisely as their distance from a limit requires. May block.
  long estimate(long limit) {
    CompletableFuture<Boolean> awaited = null;
    synchronized (this) {
      boolean near = total >= limit / 2;
      long age = clock.monotonicNanos() - measuredNanos;
      long ageMax = near ? NEAR_AGE_NANOS : FAR_AGE_NANOS;
      if (!known || age > 2 * ageMax) {
        awaited = measure(near);
      } else if (age > ageMax || (grown > (limit - total) / 4 && !isRecent())) {
        // Other routers use the same room, so a process looks again when it has used a part.
        var _ = measure(near);
      }
      if (awaited == null) {
        return total;
      }
    }
    await(awaited);
    synchronized (this) {
      return total;
    }
  }

  /// Returns the stored bytes by a recent and precise measurement. May block.
  ///
  /// @param current a catalog whose dropped and truncated tables and indexes do not count
  long exactIn(CatalogSnapshot current) {
    // The measurement that is under way may be a rough one.
    for (int tries = 0; tries < 2; tries++) {
      CompletableFuture<Boolean> awaited;
      synchronized (this) {
        if (precise && isRecent()) {
          break;
        }
        awaited = measure(true);
      }
      await(awaited);
    }
    CatalogSnapshot whole = current.whole();
    long bytes = 0;
    synchronized (this) {
      for (Descriptor object : ObjectCounts.objectsOf(whole, holder)) {
        for (StoredRange range : StoredRange.of(object)) {
          bytes += sizes.getOrDefault(range, 0L);
        }
      }
    }
    return Math.max(0, bytes);
  }

  private boolean isRecent() {
    long now = clock.monotonicNanos();
    long age = now - measuredNanos;
    return known
        && age <= NEAR_AGE_NANOS
        && (age <= Math.max(RECENT_NANOS, 10 * tookNanos) || now - settledNanos < 0);
  }

  /// Records a commit of this process.
  synchronized void add(StoredRange range, long bytes) {
    sizes.merge(range, bytes, Long::sum);
    total += bytes;
    grown += Math.max(0, bytes);
    if (Math.abs(bytes) >= LARGE_BYTES) {
      settledNanos = clock.monotonicNanos() + SETTLE_NANOS;
    }
  }

  /// Makes the next write wait for a measurement.
  synchronized void invalidate() {
    known = false;
  }

  private CompletableFuture<Boolean> measure(boolean precisely) {
    CompletableFuture<Boolean> done = running;
    if (done == null) {
      CompletableFuture<Boolean> started = new CompletableFuture<>();
      running = started;
      done = started;
      Thread.ofVirtual()
          .name("halcyon-sql-stored-bytes")
          .start(() -> {
            try {
              read(precisely);
            } finally {
              synchronized (this) {
                running = null;
              }
              started.complete(true);
            }
          });
    }
    return done;
  }

  private void await(CompletableFuture<Boolean> measurement) {
    if (!measurement.completeOnTimeout(false, WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS).join()) {
      log.atDebug().addKeyValue("holder", holder).log("stored bytes are not measured in time");
    }
  }

  private void read(boolean precisely) {
    long startNanos = clock.monotonicNanos();
    CatalogSnapshot whole = catalog.get();
    List<StoredRange> ranges =
        ObjectCounts.objectsOf(whole, holder).stream()
            .flatMap(object -> StoredRange.of(object).stream())
            .toList();
    List<byte[]> prefixes = Lists.map(ranges, StoredRange::prefix);
    Map<StoredRange, Long> measured = new HashMap<>();
    try {
      long[] bytes = storage.liveBytesOf(prefixes, precisely ? PRECISE_BLOCKS : ROUGH_BLOCKS);
      for (int i = 0; i < bytes.length; i++) {
        measured.put(ranges.get(i), bytes[i]);
      }
    } catch (HalcyonException e) {
      log.atWarn()
          .addKeyValue("holder", Limits.of(whole.find(holder)).holder())
          .addKeyValue("problem", e.getMessage())
          .log("stored bytes cannot be measured; the last figure stays in use");
      synchronized (this) {
        onMeasured(sizes, true, clock.monotonicNanos());
        tookNanos = NEAR_AGE_NANOS;
      }
      return;
    }
    onMeasured(measured, precisely, startNanos);
  }

  private synchronized void onMeasured(
      Map<StoredRange, Long> measured, boolean precisely, long startNanos) {
    sizes = measured;
    total = measured.values().stream().mapToLong(Long::longValue).sum();
    grown = 0;
    known = true;
    precise = precisely;
    measuredNanos = clock.monotonicNanos();
    tookNanos = measuredNanos - startNanos;
  }
}
