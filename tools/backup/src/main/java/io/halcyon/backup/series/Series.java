package io.halcyon.backup.series;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.store.Store;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The backups in the folders of one location, and their rotation: a full backup, a chain of
/// incremental ones, then a full one again. Rotation extends and deletes only backups that rotation
/// created (see {@link SeriesFolders}).
///
/// Used by one thread; only one process may add to a series at a time.
public final class Series {
  private static final Logger log = LoggerFactory.getLogger(Series.class);

  private final BackupDirectory place;

  /// A finished backup.
  ///
  /// @param rotated whether a rotation or a continuous backup created it, and may delete it
  public record Member(BackupDirectory directory, Manifest manifest, boolean rotated) {
    public Instant time() {
      return Instant.ofEpochMilli(HlcTimestamp.millisOf(manifest.timestamp()));
    }

    public long timestamp() {
      return manifest.timestamp();
    }

    Scope scope() {
      return Scope.of(manifest);
    }

    /// Returns whether a rotation of this cluster and scope created the backup.
    public boolean isOf(String cluster, Scope scope) {
      return rotated && manifest.clusterId().equals(cluster) && scope().isSame(scope);
    }

    String place() {
      return directory.store().place();
    }
  }

  /// A finished backup whose manifest is damaged or encrypted with another key, or a folder that
  /// may not be read.
  ///
  /// @param latest upper bound of its timestamp
  private record Unreadable(String problem, Instant latest) {
    boolean mayFollow(Member member) {
      return latest.isAfter(member.time());
    }
  }

  /// @param members oldest first
  private record Contents(
      List<Member> members, List<Unreadable> unreadable, List<BackupDirectory> unfinished) {}

  /// @param place the location of the folders; its encryption key is that of all backups
  public Series(BackupDirectory place) {
    this.place = place;
  }

  /// Returns the directory for a backup that begins now.
  public BackupDirectory next(Instant now) {
    return place.at(SeriesFolders.name(now));
  }

  /// Returns the finished backups whose manifests can be read, oldest first.
  public List<Member> members() throws IOException {
    return contents().members();
  }

  private Contents contents() throws IOException {
    Contents found = new Contents(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Store store : place.store().below()) {
      BackupDirectory folder = place.at(store.place());
      try {
        if (!folder.isBackup()) {
          found.unfinished().add(folder);
          continue;
        }
        Manifest manifest = folder.manifest();
        found
            .members()
            .add(new Member(folder, manifest, SeriesFolders.isRotated(folder, manifest)));
      } catch (BackupException e) {
        found.unreadable().add(new Unreadable(String.valueOf(e.getMessage()), latestTime(folder)));
      } catch (AccessDeniedException e) {
        // Another user's folder does not stop the backups, but what it holds may need any base.
        found.unreadable().add(new Unreadable(e.getFile() + ": permission denied", Instant.MAX));
      }
    }
    found.members().sort(Comparator.comparingLong(Member::timestamp));
    return found;
  }

  /// A rotated backup's timestamp lies within the second in its name; any other backup is older
  /// than its manifest file.
  private static Instant latestTime(BackupDirectory folder) throws IOException {
    Instant started = SeriesFolders.started(folder);
    return started == null
        ? folder.store().modified(BackupDirectory.MANIFEST)
        : started.plusSeconds(1);
  }

  /// Returns the finished backup with the latest timestamp, rotated or not.
  ///
  /// @throws BackupException if there is none, an unreadable backup may be newer, or the newest
  ///   lacks the scope of another
  public BackupDirectory newest() throws IOException {
    Contents contents = contents();
    if (contents.members().isEmpty()) {
      throw new BackupException(
          contents.unreadable().stream()
              .max(Comparator.comparing(Unreadable::latest))
              .map(Unreadable::problem)
              .orElse("there is no finished backup in " + place.store().place()));
    }
    Member newest = contents.members().getLast();
    for (Member other : contents.members()) {
      requireCovers(newest, other);
    }
    for (Unreadable other : contents.unreadable()) {
      if (other.mayFollow(newest)) {
        throw new BackupException(
            ("a backup that may be the newest cannot be read: %s. To use the newest readable"
                    + " backup, name %s and leave out --newest")
                .formatted(other.problem(), newest.place()));
      }
      log.atWarn().addKeyValue("problem", other.problem()).log("an older backup cannot be read");
    }
    return newest.directory();
  }

  /// @throws BackupException if a restore of the newest backup would leave out what another has
  public static void requireCovers(Member newest, Member other) {
    if (!newest.scope().covers(other.scope())) {
      throw new BackupException(
          ("the newest backup, %s, has only %s, and %s has other data. Name the backup to use, and"
                  + " leave out --newest")
              .formatted(newest.place(), newest.scope().describe(), other.place()));
    }
  }

  /// Returns the base of the next backup; null if that must be a full backup.
  ///
  /// @param cluster the id of the cluster that is backed up
  /// @param fullEvery the age at which a full backup is followed by another
  public @Nullable BackupDirectory base(
      String cluster, Scope scope, Duration fullEvery, Instant now) throws IOException {
    List<Member> members = members();
    List<Member> own = Lists.filter(members, member -> member.isOf(cluster, scope));
    Member full = own.isEmpty() ? null : new Chains(members).fullBackupOf(own.getLast());
    return full != null && full.time().plus(fullEvery).isAfter(now)
        ? own.getLast().directory()
        : null;
  }

  /// Deletes the backups that {@link Retention} lets go, and rotated ones that were interrupted
  /// days ago.
  public Retention.Outcome expire(Duration keep, Instant now) throws IOException {
    Contents contents = contents();
    Instant neededBefore = Instant.MIN;
    for (Unreadable other : contents.unreadable()) {
      log.atWarn()
          .addKeyValue("problem", other.problem())
          .log("a backup cannot be read; it and all older backups stay until it is removed");
      neededBefore = Collections.max(List.of(neededBefore, other.latest()));
    }
    long limit = HlcTimestamp.packMillis(Math.max(0, now.minus(keep).toEpochMilli()));
    Retention.Outcome outcome =
        new Retention(limit, now, false).apply(contents.members(), neededBefore);
    List<String> deleted = new ArrayList<>(outcome.deleted());
    for (BackupDirectory folder : contents.unfinished()) {
      Instant started = SeriesFolders.started(folder);
      if (started != null
          && started.plus(SeriesFolders.BACKUP_TIME_MAX).isBefore(now)
          && folder.hasOnlyBackupFiles()) {
        folder.delete();
        deleted.add(folder.store().place());
      }
    }
    return new Retention.Outcome(deleted, outcome.remaining(), outcome.warnings());
  }
}
