package io.halcyon.backup.series;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.store.Store;
import io.halcyon.core.hlc.HlcTimestamp;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
  /// @param rotated whether rotation created it
  public record Member(BackupDirectory directory, Manifest manifest, boolean rotated) {
    public Instant time() {
      return Instant.ofEpochMilli(HlcTimestamp.millisOf(manifest.timestamp()));
    }

    private String place() {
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
    found.members().sort(Comparator.comparingLong(member -> member.manifest().timestamp()));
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
  /// @throws BackupException if there is none, or an unreadable backup may be newer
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

  /// Returns the base of the next backup; null if that must be a full backup.
  ///
  /// @param members oldest first
  /// @param cluster the id of the cluster that is backed up
  /// @param fullEvery the age at which a full backup is followed by another
  public static @Nullable BackupDirectory base(
      List<Member> members, String cluster, Duration fullEvery, Instant now) {
    List<Member> rotated = members.stream().filter(Member::rotated).toList();
    if (rotated.isEmpty()) {
      return null;
    }
    Member newest = rotated.getLast();
    Member first = first(newest, byPlace(members));
    boolean continues =
        first.manifest().base() == null
            && newest.manifest().clusterId().equals(cluster)
            && first.time().plus(fullEvery).isAfter(now);
    return continues ? newest.directory() : null;
  }

  private static Map<String, Member> byPlace(List<Member> members) {
    Map<String, Member> byPlace = new HashMap<>();
    members.forEach(member -> byPlace.put(member.place(), member));
    return byPlace;
  }

  /// Follows a chain back as a restore would, and returns its first backup: an incremental one if
  /// the chain is broken.
  private static Member first(Member member, Map<String, Member> byPlace) {
    Member link = member;
    for (Manifest.Base base = link.manifest().base(); base != null; base = link.manifest().base()) {
      Member earlier = byPlace.get(link.directory().store().at(base.location()).place());
      if (earlier == null
          || !earlier.manifest().id().equals(base.id())
          || earlier.manifest().timestamp() >= link.manifest().timestamp()) {
        break;
      }
      link = earlier;
    }
    return link;
  }

  /// Deletes the rotated backups of each chain whose latest one is older than `keep`, except the
  /// newest chain and whatever a remaining backup needs. Also deletes rotated backups that were
  /// interrupted days ago.
  ///
  /// @return the places of the deleted backups
  public List<String> expire(Duration keep, Instant now) throws IOException {
    Contents contents = contents();
    for (Unreadable other : contents.unreadable()) {
      log.atWarn()
          .addKeyValue("problem", other.problem())
          .log("a backup cannot be read; it and all older backups stay until it is removed");
    }
    Set<String> expired = expired(contents.members(), now.minus(keep));
    // By id, not by place: a base that was moved can be moved back.
    Set<String> needed = new HashSet<>();
    List<String> deleted = new ArrayList<>();
    // Newest first: a backup is deleted before its base, so the rest of a chain stays restorable.
    for (Member member : contents.members().reversed()) {
      Manifest.Base base = member.manifest().base();
      if (expired.contains(member.place())
          && !needed.contains(member.manifest().id())
          && contents.unreadable().stream().noneMatch(other -> other.mayFollow(member))) {
        member.directory().delete();
        deleted.add(member.place());
      } else if (base != null) {
        needed.add(base.id());
      }
    }
    for (BackupDirectory folder : contents.unfinished()) {
      Instant started = SeriesFolders.started(folder);
      if (started != null
          && started.plus(SeriesFolders.BACKUP_TIME_MAX).isBefore(now)
          && folder.hasOnlyBackupFiles()) {
        folder.delete();
        deleted.add(folder.store().place());
      }
    }
    return deleted;
  }

  /// Returns the places of the rotated backups whose chains, other than the newest, end before
  /// `limit`.
  private static Set<String> expired(List<Member> members, Instant limit) {
    Map<String, Member> byPlace = byPlace(members);
    Set<String> keptChains = new HashSet<>();
    Set<String> expired = new HashSet<>();
    for (Member member : members.reversed()) {
      if (member.rotated()) {
        String chain = first(member, byPlace).place();
        if (keptChains.isEmpty() || !member.time().isBefore(limit)) {
          keptChains.add(chain);
        } else if (!keptChains.contains(chain)) {
          expired.add(member.place());
        }
      }
    }
    return expired;
  }
}
