package io.halcyon.router.history;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.proto.v1.HistoryState;
import java.util.function.Predicate;
import java.util.function.Supplier;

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
    return ageOfNewest(_ -> true);
  }

  public double continuousLagSeconds() {
    return ageOfNewest(BackupRecord::getContinuous);
  }

  public double pendingErasureSeconds() {
    HistoryState state = history.get();
    return state.getErasureRequested() > state.getErasureCompleted()
        ? ageSeconds(state.getErasureRequested())
        : 0;
  }

  private double ageOfNewest(Predicate<BackupRecord> which) {
    return ageSeconds(
        history.get().getBackupsList().stream()
            .filter(which)
            .mapToLong(BackupRecord::getTimestamp)
            .max()
            .orElse(0));
  }

  private double ageSeconds(long timestamp) {
    return timestamp == 0
        ? 0
        : Math.max(1, clock.millis() - HlcTimestamp.millisOf(timestamp)) / 1e3;
  }
}
