package io.halcyon.cli.backup;

import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.continuous.Timeline;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.series.Series;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/// The option that chooses from a series of backups: a picocli mixin.
final class NewestOption {
  @Option(
      names = "--newest",
      description = "Use the newest of the backups in the subdirectories of PLACE.")
  private boolean newest;

  /// Returns the backup to use for a location.
  BackupDirectory of(BackupDirectory place) throws IOException {
    if (!newest) {
      return place;
    }
    Series series = new Series(place);
    Archive archive = new Archive(place);
    if (!archive.exists()) {
      return series.newest();
    }
    // The location may also hold rotated backups that are older or newer than the archive.
    List<Series.Member> members = series.members();
    if (members.isEmpty()) {
      return place;
    }
    Timeline timeline = archive.timeline();
    return timeline.fulls().isEmpty()
            || timeline.latest() < members.getLast().manifest().timestamp()
        ? series.newest()
        : place;
  }
}
