package io.halcyon.router.history;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.HistoryState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Judges the backups that commands and jobs have recorded in the cluster state, for gauges and
/// health checks. A backup ages by the clock, whether or not its process or router runs. Immutable.
public record RecordedBackups(HistoryState history, long nowMillis) {
  /// Assumed for backups that are scheduled outside the cluster.
  private static final Duration DEFAULT_INTERVAL = Duration.ofDays(1);

  /// A backup is recorded when it ends, so the next one gets another interval, within these bounds.
  private static final Duration GRACE_MIN = Duration.ofMinutes(5);

  private static final Duration GRACE_MAX = Duration.ofHours(2);

  /// Returns the newest backup of the whole cluster.
  public Optional<BackupRecord> newest() {
    return history.getBackupsList().stream()
        .filter(backup -> !backup.getPartial())
        .max(Comparator.comparingLong(BackupRecord::getTimestamp));
  }

  /// Returns the continuous backups that have not been retired.
  public List<BackupRecord> continuous() {
    return history.getBackupsList().stream()
        .filter(backup -> backup.getContinuous() && isActive(backup))
        .toList();
  }

  /// Returns the recurring backups that are overdue. Unless one of them covers the whole cluster,
  /// that includes the newest backup once a daily one would be.
  public List<BackupRecord> overdue() {
    List<BackupRecord> recurring =
        history.getBackupsList().stream().filter(this::isScheduled).toList();
    boolean covered = recurring.stream().anyMatch(backup -> !backup.getPartial());
    return Stream.concat(recurring.stream(), covered ? Stream.empty() : newest().stream())
        .filter(backup -> overdueBy(backup).isPositive())
        .toList();
  }

  /// Returns for how long the next backup has been overdue; negative if it is not.
  public Duration overdueBy(BackupRecord backup) {
    long interval = isScheduled(backup) ? backup.getIntervalMillis() : DEFAULT_INTERVAL.toMillis();
    long grace = Math.clamp(interval, GRACE_MIN.toMillis(), GRACE_MAX.toMillis());
    return age(backup).minusMillis(interval).minusMillis(grace);
  }

  /// Returns the age of a location's newest backup, which is always positive.
  public Duration age(BackupRecord backup) {
    return Duration.ofMillis(Math.max(1, nowMillis - HlcTimestamp.millisOf(backup.getTimestamp())));
  }

  /// Returns whether the cluster itself takes this backup at an interval, and has not been told to
  /// stop.
  public boolean isScheduled(BackupRecord backup) {
    return !backup.getContinuous() && backup.getIntervalMillis() > 0 && isActive(backup);
  }

  /// An operator retires a backup by releasing its protection, or by canceling its job.
  private boolean isActive(BackupRecord backup) {
    return history.getProtectionsList().stream()
        .anyMatch(protection -> protection.getName().equals("backup " + backup.getPlace()));
  }
}
