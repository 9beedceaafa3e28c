package io.halcyon.raftstorage.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.HlcTimestamp;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The room that the {@link Stretches} of all stores of a process share.
///
/// What has been used lately does not make way. So of a table that is too large the first part
/// stays, where by recency alone each part would be gone before its turn comes again, and the
/// collector gets little garbage that has grown old. Time is that of the reads.
///
/// Thread-safe; its monitor also guards all changes of {@link Stretches}.
final class ScanCache {
  static final long IDLE_MILLIS = 10_000;

  private final long bytesMax;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /// When each was last used, the earliest first.
  @GuardedBy("this")
  private final SequencedMap<Stretch, Long> used = new LinkedHashMap<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long nowMillis;

  /// @param bytesMax 0 to keep nothing
  ScanCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Keeps a stretch if there is room, or can be made.
  ///
  /// @param earlier what it would take the place of; that stays if this is not kept
  synchronized void offer(Stretch stretch, @Nullable Stretch earlier, long readAt) {
    if (earlier != null) {
      use(earlier, readAt);
    }
    nowMillis = Math.max(nowMillis, HlcTimestamp.millisOf(readAt));
    long needed = stretch.bytes() - (earlier == null ? 0 : earlier.bytes());
    while (bytes + needed > bytesMax) {
      Map.Entry<Stretch, Long> idlest = used.firstEntry();
      if (idlest == null || nowMillis - idlest.getValue() < IDLE_MILLIS) {
        return;
      }
      remove(idlest.getKey());
    }
    if (earlier != null) {
      remove(earlier);
    }
    used.put(stretch, nowMillis);
    bytes += stretch.bytes();
    stretch.enter();
  }

  /// Takes note that a read has got a stretch in place of its keys.
  synchronized void hit(Stretch stretch, long readAt) {
    hits.add(stretch.rows().keys());
    use(stretch, readAt);
  }

  @GuardedBy("this")
  private void use(Stretch stretch, long readAt) {
    nowMillis = Math.max(nowMillis, HlcTimestamp.millisOf(readAt));
    if (used.containsKey(stretch)) {
      used.putLast(stretch, nowMillis);
    }
  }

  void missed(int keys) {
    misses.add(keys);
  }

  /// Harmless if it is gone already.
  synchronized void remove(Stretch stretch) {
    if (used.remove(stretch) != null) {
      bytes -= stretch.bytes();
      stretch.leave();
    }
  }

  synchronized long bytes() {
    return bytes;
  }

  /// Returns how many keys walks have not had to read.
  long hits() {
    return hits.sum();
  }

  /// Returns how many they have read.
  long misses() {
    return misses.sum();
  }
}
