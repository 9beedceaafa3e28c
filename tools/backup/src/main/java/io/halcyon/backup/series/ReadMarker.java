package io.halcyon.backup.series;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.store.Store;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file `READER-DEADLINE-ID` in a backup's folder, which keeps the backup, its bases and its log
/// from expiring while a restore or an incremental backup reads them. It lies in the store, because
/// the reader may be a command, or a job of another cluster. It is never renewed, because a paused
/// job may have no process; the deadline ends that of a reader which was lost.
///
/// A job stores the record as JSON.
///
/// @param location that of the backup
public record ReadMarker(String location, String file) {
  private static final Logger log = LoggerFactory.getLogger(ReadMarker.class);
  private static final String DECISION = "read marker";
  private static final Duration COMMAND_TIME_MAX = Duration.ofDays(3);
  private static final Duration JOB_TIME_MAX = Duration.ofDays(30);

  /// Also matches the temporary name of a marker that is being written.
  private static final Pattern NAME = Pattern.compile("READER-(\\d{8}T\\d{6}Z)-[^/]+");

  /// Does work that reads a backup. If a job's work is interrupted, the marker stays for its next
  /// attempt, or for {@link #remove(Execution)}.
  public static <T> T during(
      Execution<?> execution, BackupDirectory backup, Instant now, Execution.Decision<T> work)
      throws IOException, InterruptedException {
    if (!SeriesFolders.isNamedLikeRotated(backup) && !SeriesFolders.isNamedLikeContinuous(backup)) {
      return work.take();
    }
    Instant deadline = now.plus(execution.isResumable() ? JOB_TIME_MAX : COMMAND_TIME_MAX);
    String file = "READER-%s-%016x".formatted(SeriesFolders.name(deadline), Randomness.identity());
    ReadMarker marker =
        execution.once(
            DECISION, ReadMarker.class, () -> new ReadMarker(execution.locate(backup), file));
    // The work reports a backup that is gone, and the marker must not create its folder again.
    if (backup.isBackup()) {
      marker.writeTo(backup.store());
    }
    boolean ended = !execution.isResumable();
    try {
      T result = work.take();
      ended = true;
      return result;
    } finally {
      if (ended) {
        marker.removeFrom(backup.store());
      }
    }
  }

  /// Removes the marker of an execution that will not go on.
  public static void remove(Execution<?> execution) {
    ReadMarker marker = execution.recall(DECISION, ReadMarker.class);
    if (marker != null) {
      marker.removeFrom(execution.root().store().at(marker.location()));
    }
  }

  /// A restore needs no permission to write.
  private void writeTo(Store backup) {
    try {
      backup.write(file, new byte[1]);
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("problem", e.getMessage())
          .log("a backup cannot be marked as being read, and may expire meanwhile");
    }
  }

  private void removeFrom(Store backup) {
    try {
      if (backup.size(file) >= 0) {
        backup.remove(file);
      }
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("problem", e.getMessage())
          .log("a backup stays marked as being read until the marker's deadline");
    }
  }

  /// Returns the names of a backup's markers, and removes those whose deadline has passed.
  static List<String> current(BackupDirectory backup, Instant now) throws IOException {
    List<String> current = new ArrayList<>();
    for (String file : backup.store().files()) {
      Matcher name = NAME.matcher(file);
      if (name.matches() && name.group(1).compareTo(SeriesFolders.name(now)) < 0) {
        backup.store().remove(file);
      } else if (name.matches()) {
        current.add(file);
      }
    }
    return current;
  }
}
