package io.halcyon.router.history;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.HistoryState;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Computes the gauges of protections, backups and erasures. A gauge is 0 if it has nothing to
/// measure. Thread-safe.
public record HistoryGauges(Supplier<HistoryState> history, PhysicalClock clock) {
  /// Returns the largest fraction of its maximum lifetime that any protection has used; 1 or more
  /// if one has expired.
  public double protectedRatio() {
    return history.get().getProtectionsList().stream().mapToDouble(this::used).max().orElse(0);
  }

  private double used(HistoryProtection protection) {
    long from = HlcTimestamp.millisOf(protection.getTimestamp());
    return (double) Math.max(0, clock.millis() - from) / (protection.getExpiresMillis() - from);
  }

  public double backupAgeSeconds() {
    RecordedBackups backups = backups();
    return longestSeconds(backups.newest().stream().map(backups::age));
  }

  /// Returns 1 if no backup of the whole cluster is recorded.
  public double backupMissing() {
    return backups().newest().isEmpty() ? 1 : 0;
  }

  public double backupOverdueSeconds() {
    RecordedBackups backups = backups();
    return longestSeconds(backups.overdue().stream().map(backups::overdueBy));
  }

  public double continuousLagSeconds() {
    RecordedBackups backups = backups();
    return longestSeconds(backups.continuous().stream().map(backups::age));
  }

  private RecordedBackups backups() {
    return new RecordedBackups(history.get(), clock.millis());
  }

  private static double longestSeconds(Stream<Duration> durations) {
    return durations.mapToLong(Duration::toMillis).max().orElse(0) / 1e3;
  }

  public double pendingErasureSeconds() {
    HistoryState state = history.get();
    return state.getErasureRequested() > state.getErasureCompleted()
        ? ageSeconds(state.getErasureRequested())
        : 0;
  }

  private double ageSeconds(long timestamp) {
    return Math.max(1, clock.millis() - HlcTimestamp.millisOf(timestamp)) / 1e3;
  }
}
