package io.halcyon.raftstorage.engine.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.HlcTimestamp;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The memory budget and eviction policy that the {@link CachedRuns} of all stores of a process
/// share.
///
/// Recently used runs are never evicted. For a table larger than the cache, the first part
/// therefore stays cached, whereas plain LRU would evict each part before its next use. This also
/// creates little old-generation garbage for the JVM. Time is taken from the read timestamps.
///
/// Thread-safe. Its monitor also guards all changes of {@link CachedRuns}.
public final class ScanCache {
  static final long IDLE_MILLIS = 10_000;

  private final long bytesMax;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /// The last use of each run, least recent first.
  @GuardedBy("this")
  private final SequencedMap<CachedRun, Long> used = new LinkedHashMap<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long nowMillis;

  /// @param bytesMax 0 disables the cache
  public ScanCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Caches a run if it fits, after evicting idle runs if necessary.
  ///
  /// @param earlier the run to replace; it stays if the new one is not cached
  synchronized void offer(CachedRun run, @Nullable CachedRun earlier, long readAt) {
    if (earlier != null) {
      use(earlier, readAt);
    }
    nowMillis = Math.max(nowMillis, HlcTimestamp.millisOf(readAt));
    long needed = run.bytes() - (earlier == null ? 0 : earlier.bytes());
    while (bytes + needed > bytesMax) {
      Map.Entry<CachedRun, Long> idlest = used.firstEntry();
      if (idlest == null || nowMillis - idlest.getValue() < IDLE_MILLIS) {
        return;
      }
      remove(idlest.getKey());
    }
    if (earlier != null) {
      remove(earlier);
    }
    used.put(run, nowMillis);
    bytes += run.bytes();
    run.addToIndex();
  }

  /// Records a cache hit on a run.
  public synchronized void hit(CachedRun run, long readAt) {
    hits.add(run.rows().keys());
    use(run, readAt);
  }

  @GuardedBy("this")
  private void use(CachedRun run, long readAt) {
    nowMillis = Math.max(nowMillis, HlcTimestamp.millisOf(readAt));
    if (used.containsKey(run)) {
      used.putLast(run, nowMillis);
    }
  }

  public void missed(int keys) {
    misses.add(keys);
  }

  /// Evicts a run. Idempotent.
  synchronized void remove(CachedRun run) {
    if (used.remove(run) != null) {
      bytes -= run.bytes();
      run.removeFromIndex();
    }
  }

  public synchronized long bytes() {
    return bytes;
  }

  /// Returns the number of keys that scans got from the cache.
  public long hits() {
    return hits.sum();
  }

  /// Returns the number of keys that scans read from RocksDB.
  public long misses() {
    return misses.sum();
  }
}
