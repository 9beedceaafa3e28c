package io.halcyon.backup.operation;

import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.continuous.Timeline;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.series.Series;
import java.io.IOException;
import java.util.List;

/// Chooses from the backups in the folders of a location. Stateless.
public final class NewestBackup {
  private NewestBackup() {}

  /// Returns the newest backup, or the location itself if its continuous backup is newer.
  public static BackupDirectory in(BackupDirectory place) throws IOException {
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
    if (timeline.fulls().isEmpty()) {
      return series.newest();
    }
    if (timeline.latest() >= members.getLast().timestamp()) {
      return place;
    }
    Timeline.Full full = timeline.fulls().getLast();
    Series.requireCovers(
        members.getLast(), new Series.Member(full.directory(), full.manifest(), true));
    return series.newest();
  }
}
