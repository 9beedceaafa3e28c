package io.halcyon.router.health;

import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.router.admin.Finding;
import io.halcyon.router.history.RecordedBackups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Finds backups that are missing or have fallen behind, whatever the cause: a full disk, a failing
/// object store or a process that has stopped. The limits are those of the alerts. Pure.
final class BackupFindings {
  private static final Duration LAG_MAX = Duration.ofMinutes(2);

  private BackupFindings() {}

  static List<Finding> of(HistoryState history, long nowMillis, Audience audience) {
    RecordedBackups backups = new RecordedBackups(history, nowMillis);
    List<Finding> findings = new ArrayList<>();
    List<BackupRecord> lagging =
        backups.continuous().stream()
            .filter(backup -> backups.age(backup).compareTo(LAG_MAX) > 0)
            .toList();
    for (BackupRecord backup : lagging) {
      findings.add(
          new Finding(
              Finding.Severity.WARNING,
              name(backup, audience),
              "the continuous backup is %s behind, and later writes cannot be restored"
                  .formatted(text(backups.age(backup))),
              "check that its job (SHOW JOBS) or halcyon backup continuous runs, and that its disk or"
                  + " bucket is not full; to retire it: CANCEL JOB, or halcyon admin history release"));
    }
    for (BackupRecord backup : backups.overdue()) {
      String what = "the newest backup is %s old".formatted(text(backups.age(backup)));
      if (backups.isScheduled(backup)) {
        findings.add(
            new Finding(
                Finding.Severity.WARNING,
                name(backup, audience),
                what
                    + ", but one is due every "
                    + text(Duration.ofMillis(backup.getIntervalMillis())),
                "SHOW JOBS says whether its job is paused, failing or slow; CANCEL JOB retires it"));
      } else if (!lagging.contains(backup)) {
        findings.add(
            new Finding(
                Finding.Severity.NOTICE,
                name(backup, audience),
                what,
                "take a backup, or check the output of the scheduled one"));
      }
    }
    if (backups.newest().isEmpty()) {
      findings.add(
          new Finding(
              Finding.Severity.NOTICE,
              "backup",
              "no backup of the whole cluster is recorded",
              "replicas do not protect against mistakes: see docs/operate/backup-restore.md"));
    }
    return findings;
  }

  private static String name(BackupRecord backup, Audience audience) {
    return audience == Audience.PUBLIC ? "backup" : "backup " + backup.getPlace();
  }

  static String text(Duration age) {
    if (age.toMinutes() == 0) {
      return age.toSeconds() + " s";
    }
    return (age.toHours() == 0 ? "" : age.toHours() + " h ") + age.toMinutesPart() + " min";
  }
}
