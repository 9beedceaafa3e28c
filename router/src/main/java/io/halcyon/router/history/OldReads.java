package io.halcyon.router.history;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.TreeMap;

/// The old timestamps that are read by way of this router. Readers say so again and again, and
/// never that they are done: whoever has gone is forgotten.
///
/// Thread-safe; never blocks, and takes no lock for a timestamp that is young.
public final class OldReads {
  /// How long a client may take from one page to the next.
  private static final Duration BETWEEN_PAGES = Duration.ofMinutes(10);

  private final PhysicalClock clock;
  private final Duration age;

  /// The least timestamp that counts until the end of each period, of which each is as long as
  /// `age`. Guarded by this object's lock.
  private final TreeMap<Long, Long> leastUntil = new TreeMap<>();

  /// The same for the creation times of requests.
  private final TreeMap<Long, Long> requestsUntil = new TreeMap<>();

  /// @param age from which on a timestamp is old
  public OldReads(PhysicalClock clock, Duration age) {
    this.clock = clock;
    this.age = age;
  }

  Duration age() {
    return age;
  }

  /// A transaction is open; to be said several times within the age.
  ///
  /// @param timestamp its snapshot; 0 if it has none yet
  public void open(long timestamp) {
    note(timestamp, age);
  }

  /// A page was read at a timestamp, and there may be more.
  public void paged(long timestamp) {
    note(timestamp, BETWEEN_PAGES);
  }

  /// A transaction that may outlive the retry window is open.
  ///
  /// @param createdMillis of its request
  /// @param retryWindow how long after its end a client may ask for the outcome
  public synchronized void running(long createdMillis, Duration retryWindow) {
    requestsUntil.merge(
        period(clock.monotonicNanos() + retryWindow.toNanos()), createdMillis, Math::min);
  }

  /// Returns when the oldest request was created that shards must remember for this router.
  public synchronized OptionalLong oldestRequest() {
    requestsUntil.headMap(period(clock.monotonicNanos())).clear();
    return requestsUntil.values().stream().mapToLong(Long::longValue).min();
  }

  private void note(long timestamp, Duration counts) {
    if (timestamp > 0 && HlcTimestamp.millisOf(timestamp) < clock.millis() - age.toMillis()) {
      long until = period(clock.monotonicNanos() + counts.toNanos());
      synchronized (this) {
        leastUntil.merge(until, timestamp, Math::min);
      }
    }
  }

  /// Returns the oldest timestamp that may still be read; empty if none is old.
  synchronized OptionalLong oldest() {
    leastUntil.headMap(period(clock.monotonicNanos())).clear();
    return leastUntil.values().stream().mapToLong(Long::longValue).min();
  }

  /// Returns the age of that timestamp; 0 if none is old.
  public long oldestSeconds() {
    OptionalLong oldest = oldest();
    return oldest.isEmpty()
        ? 0
        : (clock.millis() - HlcTimestamp.millisOf(oldest.getAsLong())) / 1_000;
  }

  private long period(long nanos) {
    return Math.floorDiv(nanos, age.toNanos());
  }
}
