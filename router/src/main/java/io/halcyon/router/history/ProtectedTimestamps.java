package io.halcyon.router.history;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.internal.v1.OldReaders;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.ExportRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;

/// Tracks the old timestamps that are being read through this router and need protection from
/// garbage collection. Readers register repeatedly and never unregister; a registration that is not
/// renewed expires.
///
/// Thread-safe; never blocks, and takes no lock for a recent timestamp.
public final class ProtectedTimestamps {
  /// How long a client may take from one page to the next.
  private static final Duration BETWEEN_PAGES = Duration.ofMinutes(10);

  private final PhysicalClock clock;
  private final Duration age;

  /// The timestamps in use, by the period in which they expire. Each period is as long as `age`.
  /// Guarded by this object's lock.
  private final OldestUses timestamps = new OldestUses();

  /// The same for the creation times of requests.
  private final OldestUses requests = new OldestUses();

  /// The same for the timestamps of backups.
  private final BackupReads backups = new BackupReads();

  /// @param age the age from which a timestamp needs protection
  public ProtectedTimestamps(PhysicalClock clock, Duration age) {
    this.clock = clock;
    this.age = age;
  }

  Duration age() {
    return age;
  }

  /// Registers an open transaction. Must be called several times per `age`.
  ///
  /// @param timestamp its snapshot; 0 if it has none yet
  /// @param reader describes it for an operator; called only if the timestamp is old
  public void protectSnapshot(long timestamp, Supplier<String> reader) {
    register(timestamp, age, reader);
  }

  /// Registers that a page was read at a timestamp, and that more pages may follow.
  public void protectPagedRead(long timestamp, Supplier<String> reader) {
    register(timestamp, BETWEEN_PAGES, reader);
  }

  /// Like {@link #protectPagedRead}, for a page of a backup. The registration also ends when the
  /// backup has {@linkplain #releaseFinished finished}.
  public void protectBackup(ExportRequest page, Supplier<String> reader) {
    long from = page.getSinceTimestamp() == 0 ? page.getAtTimestamp() : page.getSinceTimestamp();
    if (isOld(from)) {
      long until = period(clock.monotonicNanos() + BETWEEN_PAGES.toNanos());
      String name = OldestUses.shortened(reader.get());
      synchronized (this) {
        if (!backups.add(page, from, name, until)) {
          timestamps.add(until, name, from);
        }
      }
    }
  }

  /// Ends the registrations of the backups that the cluster has recorded. Returns whether there
  /// were any.
  synchronized boolean releaseFinished(List<BackupRecord> recorded) {
    return backups.removeFinished(recorded);
  }

  /// Registers an open transaction that may outlive the retry window.
  ///
  /// @param createdMillis the creation time of its request
  /// @param retryWindow how long after its end a client may request the outcome
  public synchronized void protectRequest(
      long createdMillis, Duration retryWindow, String transaction) {
    requests.add(
        period(clock.monotonicNanos() + retryWindow.toNanos()), transaction, createdMillis);
  }

  /// Returns the creation time of the oldest request whose outcome shards must retain for this
  /// router.
  public synchronized OptionalLong oldestRequest() {
    return requests.oldest(period(clock.monotonicNanos()));
  }

  private boolean isOld(long timestamp) {
    return timestamp > 0 && HlcTimestamp.millisOf(timestamp) < clock.millis() - age.toMillis();
  }

  private void register(long timestamp, Duration counts, Supplier<String> reader) {
    if (isOld(timestamp)) {
      long until = period(clock.monotonicNanos() + counts.toNanos());
      String name = reader.get();
      synchronized (this) {
        timestamps.add(until, name, timestamp);
      }
    }
  }

  /// Returns the oldest timestamp that may still be read; empty if none is old.
  synchronized OptionalLong oldest() {
    return byReader(period(clock.monotonicNanos())).values().stream()
        .mapToLong(Long::longValue)
        .min();
  }

  private Map<String, Long> byReader(long period) {
    Map<String, Long> oldest = timestamps.byReader(period);
    backups.addTo(oldest, period);
    return oldest;
  }

  /// Returns the oldest readers whose registrations have not expired.
  ///
  /// @param router this router's id
  public synchronized OldReaders readers(long router) {
    long now = period(clock.monotonicNanos());
    OldReaders.Builder all = OldReaders.newBuilder().setRouter(router);
    byReader(now).forEach((name, at) -> all.addReadersBuilder().setName(name).setTimestamp(at));
    requests
        .byReader(now)
        .forEach((name, at) -> all.addReadersBuilder().setName(name).setRequestMillis(at));
    return all.build();
  }

  /// Returns the age of the oldest timestamp in use; 0 if none is old.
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
