package io.halcyon.router.health;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.router.admin.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Finds backups that have fallen behind, whatever the cause: a full disk, a failing object store
/// or a process that has stopped. The limits are those of the alerts. Pure.
final class BackupFindings {
  private static final Duration LAG_MAX = Duration.ofMinutes(2);
  private static final Duration AGE_MAX = Duration.ofHours(26);

  private BackupFindings() {}

  static List<Finding> of(HistoryState history, long nowMillis, Audience audience) {
    List<Finding> findings = new ArrayList<>();
    for (BackupRecord backup : history.getBackupsList()) {
      Duration lag = age(backup, nowMillis);
      if (backup.getContinuous() && lag.compareTo(LAG_MAX) > 0 && !isRetired(backup, history)) {
        findings.add(
            new Finding(
                Finding.Severity.WARNING,
                name(backup, audience),
                "the continuous backup is %s behind, and later writes cannot be restored"
                    .formatted(text(lag)),
                "check that halcyon backup continuous runs and that its disk or bucket is not"
                    + " full; if it has ended for good: halcyon admin history release"));
      }
    }
    if (findings.isEmpty()) {
      history.getBackupsList().stream()
          .max(Comparator.comparingLong(BackupRecord::getTimestamp))
          .filter(newest -> age(newest, nowMillis).compareTo(AGE_MAX) > 0)
          .ifPresent(newest ->
              findings.add(
                  new Finding(
                      Finding.Severity.NOTICE,
                      name(newest, audience),
                      "the newest backup is %s old".formatted(text(age(newest, nowMillis))),
                      "take a backup, or check the output of the scheduled one")));
    }
    return findings;
  }

  /// An operator retires a backup by releasing its protection.
  private static boolean isRetired(BackupRecord backup, HistoryState history) {
    return history.getProtectionsList().stream()
        .noneMatch(protection -> protection.getName().equals("backup " + backup.getPlace()));
  }

  private static Duration age(BackupRecord backup, long nowMillis) {
    return Duration.ofMillis(nowMillis - HlcTimestamp.millisOf(backup.getTimestamp()));
  }

  private static String name(BackupRecord backup, Audience audience) {
    return audience == Audience.PUBLIC ? "backup" : "backup " + backup.getPlace();
  }

  static String text(Duration age) {
    return (age.toHours() == 0 ? "" : age.toHours() + " h ") + age.toMinutesPart() + " min";
  }
}
