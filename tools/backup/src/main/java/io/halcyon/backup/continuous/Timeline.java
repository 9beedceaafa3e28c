package io.halcyon.backup.continuous;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.store.Store;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The points in time that an {@link Archive} could restore when it was listed. All times are
/// packed timestamps.
///
/// @param fulls oldest first
/// @param segments ordered by start timestamp; they may overlap
/// @param unreadable an error message for each excluded full backup or segment
public record Timeline(
    Archive archive, List<Full> fulls, List<Segment> segments, List<String> unreadable) {
  public record Full(BackupDirectory directory, Manifest manifest) {
    public long timestamp() {
      return manifest.timestamp();
    }
  }

  /// A range of restorable timestamps, both ends inclusive.
  public record Window(long from, long to) {
    @Override
    public String toString() {
      return time(from) + " to " + time(to);
    }
  }

  public Timeline {
    fulls = List.copyOf(fulls);
    segments = List.copyOf(segments);
    unreadable = List.copyOf(unreadable);
  }

  /// Returns a timestamp in ISO 8601.
  public static String time(long timestamp) {
    return Instant.ofEpochMilli(HlcTimestamp.millisOf(timestamp)).toString();
  }

  /// Excludes damage that is visible in a listing: full backups with a missing or wrong-sized file,
  /// and empty segments. Reads no file contents.
  public Timeline withoutDamage() throws IOException {
    List<String> problems = new ArrayList<>(unreadable);
    List<Full> intactFulls = new ArrayList<>();
    for (Full full : fulls) {
      List<String> damage = full.directory().damage(full.manifest());
      if (damage.isEmpty()) {
        intactFulls.add(full);
      }
      problems.addAll(damage);
    }
    Store log = archive.log().store();
    Map<String, Long> sizes = log.sizes();
    List<Segment> intactSegments = new ArrayList<>();
    for (Segment segment : segments) {
      if (sizes.getOrDefault(segment.file(), 0L) > 0) {
        intactSegments.add(segment);
      } else if (sizes.containsKey(segment.file())) {
        problems.add(log.show(segment.file()) + " is damaged: it is empty");
      }
    }
    return new Timeline(archive, intactFulls, intactSegments, problems);
  }

  /// Returns the contiguous segments from `from` towards `to`, stopping at the first gap.
  public List<Segment> between(long from, long to) {
    List<Segment> path = new ArrayList<>();
    long reached = from;
    for (Segment segment : segments) {
      if (reached < to && segment.since() <= reached && segment.until() > reached) {
        path.add(segment);
        reached = segment.until();
      }
    }
    return path;
  }

  /// Returns the windows, oldest first.
  public List<Window> windows() {
    List<Window> windows = new ArrayList<>();
    for (Full full : fulls) {
      long from = full.timestamp();
      if (windows.isEmpty() || windows.getLast().to() < from) {
        List<Segment> path = between(from, Long.MAX_VALUE);
        windows.add(new Window(from, path.isEmpty() ? from : path.getLast().until()));
      }
    }
    return windows;
  }

  /// Returns the latest timestamp that was backed up, even if a gap prevents restoring it.
  ///
  /// @throws BackupException if no full backup has finished
  public long latest() {
    requireFull();
    return segments.stream()
        .mapToLong(Segment::until)
        .reduce(fulls.getLast().timestamp(), Math::max);
  }

  /// @throws BackupException if no full backup has finished
  public void requireFull() {
    if (fulls.isEmpty()) {
      throw new BackupException(
          unreadable.isEmpty()
              ? archive.name() + " has no finished full backup yet"
              : archive.name() + " has no intact full backup: " + String.join("; ", unreadable));
    }
  }

  /// Returns a message for each gap and each excluded file.
  public List<String> problems() {
    List<String> problems = new ArrayList<>(unreadable);
    List<Window> windows = windows();
    for (int i = 0; i < windows.size(); i++) {
      long next = i + 1 < windows.size() ? windows.get(i + 1).from() : latest();
      if (next > windows.get(i).to()) {
        problems.add(
            "%s has a gap from %s to %s"
                .formatted(archive.name(), time(windows.get(i).to()), time(next)));
      }
    }
    return problems;
  }

  /// Returns whether a timestamp is in a restorable window.
  public boolean restores(long at) {
    return Lists.any(windows(), window -> window.from() <= at && at <= window.to());
  }

  /// Returns the full backup from which a restore to `at` starts.
  ///
  /// @throws BackupException if the timestamp cannot be restored
  public Full baseOf(long at) {
    List<Window> windows = windows();
    if (!restores(at)) {
      String where =
          at > latest()
              ? "after the end"
              : at < windows.getFirst().from() ? "before the start" : "in a gap";
      throw new BackupException(
          "%s is %s of %s, which can restore %s"
              .formatted(
                  time(at),
                  where,
                  archive.name(),
                  String.join(" and ", Lists.map(windows, Window::toString))));
    }
    return Lists.filter(fulls, full -> full.timestamp() <= at).getLast();
  }
}
