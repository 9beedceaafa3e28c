package io.halcyon.router.history;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.internal.v1.OldReaders;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// The old timestamps that are read by way of this router. Readers say so again and again, and
/// never that they are done: whoever has gone is forgotten.
///
/// Thread-safe; never blocks, and takes no lock for a timestamp that is young.
public final class OldReads {
  /// How long a client may take from one page to the next.
  private static final Duration BETWEEN_PAGES = Duration.ofMinutes(10);

  private final PhysicalClock clock;
  private final Duration age;

  /// The timestamps that count until the end of each period, of which each is as long as `age`.
  /// Guarded by this object's lock.
  private final OldestUses timestamps = new OldestUses();

  /// The same for the creation times of requests.
  private final OldestUses requests = new OldestUses();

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
  /// @param reader names it for an operator; called only if the timestamp is old
  public void open(long timestamp, Supplier<String> reader) {
    note(timestamp, age, reader);
  }

  /// A page was read at a timestamp, and there may be more.
  public void paged(long timestamp, Supplier<String> reader) {
    note(timestamp, BETWEEN_PAGES, reader);
  }

  /// A transaction that may outlive the retry window is open.
  ///
  /// @param createdMillis of its request
  /// @param retryWindow how long after its end a client may ask for the outcome
  public synchronized void running(long createdMillis, Duration retryWindow, String transaction) {
    requests.add(
        period(clock.monotonicNanos() + retryWindow.toNanos()), transaction, createdMillis);
  }

  /// Returns when the oldest request was created that shards must remember for this router.
  public synchronized OptionalLong oldestRequest() {
    return requests.oldest(period(clock.monotonicNanos()));
  }

  private void note(long timestamp, Duration counts, Supplier<String> reader) {
    if (timestamp > 0 && HlcTimestamp.millisOf(timestamp) < clock.millis() - age.toMillis()) {
      long until = period(clock.monotonicNanos() + counts.toNanos());
      String name = reader.get();
      synchronized (this) {
        timestamps.add(until, name, timestamp);
      }
    }
  }

  /// Returns the oldest timestamp that may still be read; empty if none is old.
  synchronized OptionalLong oldest() {
    return timestamps.oldest(period(clock.monotonicNanos()));
  }

  /// Returns the oldest readers that still count.
  ///
  /// @param router this router's id
  public synchronized OldReaders readers(long router) {
    long now = period(clock.monotonicNanos());
    OldReaders.Builder all = OldReaders.newBuilder().setRouter(router);
    timestamps
        .byReader(now)
        .forEach((name, at) -> all.addReadersBuilder().setName(name).setTimestamp(at));
    requests
        .byReader(now)
        .forEach((name, at) -> all.addReadersBuilder().setName(name).setRequestMillis(at));
    return all.build();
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
