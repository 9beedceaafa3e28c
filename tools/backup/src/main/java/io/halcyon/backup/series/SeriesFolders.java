package io.halcyon.backup.series;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;

/// Distinguishes the folders that a rotation created from all others.
///
/// A rotation names a folder after the second in which the backup starts, and writes no other
/// marker. The exceptions are marked instead: a folder with such a name that the rotation does not
/// own has a {@link BackupDirectory#KEEP} file.
///
/// Stateless.
public final class SeriesFolders {
  /// An upper bound on the duration of a backup. A job may be paused for three days.
  static final Duration BACKUP_TIME_MAX = Duration.ofDays(4);

  /// How far a clock may have been set back during a backup.
  private static final Duration CLOCK_STEP_MAX = Duration.ofHours(1);

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private SeriesFolders() {}

  static String name(Instant started) {
    return NAME.format(started);
  }

  /// Returns when a rotation started to write to a folder; null if the folder is not a rotation's.
  static @Nullable Instant started(BackupDirectory folder) throws IOException {
    Instant named = named(folder);
    return named == null || folder.isKept() ? null : named;
  }

  /// Returns whether a folder has a name that a rotation could have given it.
  public static boolean isNamedLikeRotated(BackupDirectory folder) {
    return named(folder) != null;
  }

  /// Returns whether a folder has the path of a continuous backup's full backup.
  public static boolean isNamedLikeContinuous(BackupDirectory folder) {
    return folder.store().place().matches(".*/full/[0-9a-f]{16}");
  }

  private static @Nullable Instant named(BackupDirectory folder) {
    String place = folder.store().place();
    try {
      return NAME.parse(place.substring(place.lastIndexOf('/') + 1), Instant::from);
    } catch (DateTimeException _) {
      return null;
    }
  }

  /// Returns whether a rotation created a finished backup. The folder name must match the time of
  /// the backup, which excludes copied or renamed backups.
  static boolean isRotated(BackupDirectory folder, Manifest manifest) throws IOException {
    Instant started = started(folder);
    if (started == null) {
      return false;
    }
    Instant finished = Instant.parse(manifest.createdAt());
    return finished.isAfter(started.minus(CLOCK_STEP_MAX))
        && finished.isBefore(started.plus(BACKUP_TIME_MAX));
  }

  /// Marks a manual backup so that a rotation does not mistake it for its own.
  public static void keepManual(BackupDirectory backup) throws IOException {
    if (started(backup) != null) {
      backup.keep("It was made by halcyon backup create.");
    }
  }

  /// Protects the base of an incremental backup from a rotation that cannot see the incremental
  /// backup. A rotation reads only the sibling folders of its own backups.
  public static void keepBase(BackupDirectory base, BackupDirectory incremental)
      throws IOException {
    boolean visible = parent(base).equals(parent(incremental));
    if (!visible && isRotated(base, base.manifest())) {
      base.keep("The incremental backup " + incremental.store().place() + " needs it.");
    }
  }

  private static String parent(BackupDirectory folder) {
    return folder.store().at("..").place();
  }
}
