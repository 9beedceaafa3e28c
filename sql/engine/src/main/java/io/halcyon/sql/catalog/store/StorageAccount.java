package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.sql.catalog.ObjectCounts;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
  // The keys of the key-value interface, and the part of them that no measurement has confirmed.
  private long keyBytes;
  private long putBytes;
  private long total;
  private long grown;
  private long catalogVersion;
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
    CompletableFuture<Boolean> awaited;
    synchronized (this) {
      awaited = measureIfDue(limit);
      if (awaited == null) {
        return total;
      }
    }
    await(awaited);
    synchronized (this) {
      return total;
    }
  }

  /// Returns whether some more bytes fit by a figure that is fresh enough. Never blocks.
  synchronized boolean isKnownToFit(long bytes, long limit) {
    return measureIfDue(limit) == null && total + uncommitted.get() + bytes <= limit;
  }

  /// Returns the measurement for which a write must wait, if any.
  private @Nullable CompletableFuture<Boolean> measureIfDue(long limit) {
    boolean near = total >= limit / 2;
    long age = clock.monotonicNanos() - measuredNanos;
    long ageMax = near ? NEAR_AGE_NANOS : FAR_AGE_NANOS;
    if (!known || age > 2 * ageMax) {
      return measure(near);
    }
    // Other routers use the same room, so a process looks again when it has used a part.
    if (age > ageMax || (grown > (limit - total) / 4 && !isRecent())) {
      var _ = measure(near);
    }
    return null;
  }

  /// Returns the stored bytes by a recent and precise measurement. May block.
  long exact() {
    // The measurement in progress may be a rough one.
    for (int tries = 0; tries < 2; tries++) {
      CompletableFuture<Boolean> awaited;
      synchronized (this) {
        // Puts may have replaced values.
        if (precise && isRecent() && putBytes == 0) {
          break;
        }
        awaited = measure(true);
      }
      await(awaited);
    }
    CatalogSnapshot newest = catalog.get();
    synchronized (this) {
      if (newest.version() > catalogVersion) {
        // Dropped and truncated tables stop counting at once.
        sizes.keySet().retainAll(new HashSet<>(rangesIn(newest)));
        total = sum(sizes.values()) + keyBytes;
        catalogVersion = newest.version();
      }
      return Math.max(0, total);
    }
  }

  /// Returns by table id the bytes of the rows and indexes that some edits have dropped or
  /// replaced.
  Map<Integer, Long> freedBy(CatalogSnapshot committed, CatalogSnapshot edited) {
    Set<StoredRange> freed = new HashSet<>(rangesIn(committed));
    rangesIn(edited).forEach(freed::remove);
    Map<Integer, Long> byTable = new HashMap<>();
    synchronized (this) {
      freed.forEach(
          range -> byTable.merge(range.table(), sizes.getOrDefault(range, 0L), Long::sum));
    }
    return byTable;
  }

  static long liveBytes(Storage storage, List<byte[]> prefixes, int blocks) {
    return Arrays.stream(storage.liveBytesOf(prefixes, blocks)).sum();
  }

  private List<StoredRange> rangesIn(CatalogSnapshot version) {
    return rangesOf(version, holder);
  }

  static List<StoredRange> rangesOf(CatalogSnapshot version, int holder) {
    return ObjectCounts.objectsOf(version, holder).stream()
        .flatMap(object -> StoredRange.of(object).stream())
        .toList();
  }

  private static long sum(Collection<Long> bytes) {
    return bytes.stream().mapToLong(Long::longValue).sum();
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

  /// Records puts that this process has admitted.
  synchronized void addPuts(long bytes) {
    keyBytes += bytes;
    putBytes += bytes;
    total += bytes;
    grown += bytes;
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
    CatalogSnapshot cached = catalog.get();
    try {
      // A catalog lease says nothing of a role's tables in other databases.
      CatalogSnapshot whole =
          cached.find(holder) instanceof RoleDescriptor
              ? storage.readSnapshot(now -> CatalogStore.load(storage, now, cached))
              : cached;
      List<StoredRange> ranges = rangesIn(whole);
      int blocks = precisely ? PRECISE_BLOCKS : ROUGH_BLOCKS;
      long[] bytes = storage.liveBytesOf(Lists.map(ranges, StoredRange::prefix), blocks);
      long keys = liveBytes(storage, KeyQuotas.prefixesOf(whole, holder), blocks);
      Map<StoredRange, Long> measured = new HashMap<>();
      for (int i = 0; i < bytes.length; i++) {
        measured.put(ranges.get(i), bytes[i]);
      }
      synchronized (this) {
        keyBytes = keys;
        onMeasured(measured, precisely, startNanos);
        catalogVersion = whole.version();
      }
    } catch (HalcyonException e) {
      log.atWarn()
          .addKeyValue("holder", Limits.of(cached.find(holder)).holder())
          .addKeyValue("problem", e.getMessage())
          .log("stored bytes cannot be measured; the last figure stays in use");
      synchronized (this) {
        onMeasured(sizes, true, clock.monotonicNanos());
        tookNanos = NEAR_AGE_NANOS;
      }
    }
  }

  private void onMeasured(Map<StoredRange, Long> measured, boolean precisely, long startNanos) {
    sizes = measured;
    total = sum(measured.values()) + keyBytes;
    putBytes = 0;
    grown = 0;
    known = true;
    precise = precisely;
    measuredNanos = clock.monotonicNanos();
    tookNanos = measuredNanos - startNanos;
  }
}
