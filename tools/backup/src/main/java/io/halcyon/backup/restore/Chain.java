package io.halcyon.backup.restore;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.core.hlc.HlcTimestamp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A full backup and the incremental backups based on it, oldest first.
public record Chain(List<Link> links) {
  private static final int LINKS_MAX = 10_000;

  /// One backup of the chain.
  public record Link(BackupDirectory directory, Manifest manifest) {}

  public Chain {
    links = List.copyOf(links);
  }

  /// Reads the manifests of a backup and of all its base backups.
  ///
  /// @throws BackupException if a backup is missing, incomplete or damaged
  public static Chain of(BackupDirectory newest) throws IOException {
    List<Link> found = new ArrayList<>();
    Link link = link(newest);
    found.add(link);
    for (Manifest.Base base = link.manifest().base(); base != null; ) {
      if (found.size() == LINKS_MAX) {
        throw new BackupException(
            "more than " + LINKS_MAX + " backups are in the incremental chain");
      }
      link = base(link, base);
      found.add(link);
      base = link.manifest().base();
    }
    return new Chain(found.reversed());
  }

  private static Link link(BackupDirectory directory) throws IOException {
    return new Link(directory, directory.manifest());
  }

  private static Link base(Link link, Manifest.Base base) throws IOException {
    BackupDirectory directory = link.directory().at(base.location());
    String place = directory.store().place();
    String own = link.directory().store().place();
    if (!directory.isBackup()) {
      throw new BackupException(
          own
              + " is incremental, and its base backup ("
              + base.id()
              + ") is not at "
              + place
              + "; put it there");
    }
    Manifest manifest = directory.manifest();
    if (!manifest.id().equals(base.id()) || manifest.timestamp() != base.timestamp()) {
      throw new BackupException(
          place
              + " is not the base backup that "
              + own
              + " needs: it is "
              + manifest.id()
              + ", not "
              + base.id());
    }
    return new Link(directory, manifest);
  }

  public Manifest newest() {
    return links.getLast().manifest();
  }

  /// Returns the chain up to and including the backup with the given timestamp.
  ///
  /// @throws BackupException if no backup has that timestamp
  public Chain upTo(long timestamp) {
    List<Link> kept = new ArrayList<>();
    for (Link link : links) {
      kept.add(link);
      if (link.manifest().timestamp() == timestamp) {
        return new Chain(kept);
      }
    }
    throw new BackupException(
        "no backup here is of "
            + new HlcTimestamp(timestamp)
            + "; there are those of "
            + String.join(", ", links.stream().map(link -> link.manifest().moment()).toList())
            + ". Only a continuous backup restores other moments");
  }

  public long records() {
    return links.stream().mapToLong(link -> link.manifest().records()).sum();
  }

  public long recordBytes() {
    return links.stream().mapToLong(link -> link.manifest().recordBytes()).sum();
  }
}
