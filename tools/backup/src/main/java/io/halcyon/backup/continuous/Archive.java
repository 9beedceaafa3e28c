package io.halcyon.backup.continuous;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.series.Series;
import io.halcyon.backup.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A place with a continuous backup.
///
/// ```
/// CONTINUOUS         marks the place
/// full/TIMESTAMP/    a full backup, see BackupDirectory
/// log/               see Segment
/// writers/           see WriterLease
/// ```
///
/// Backups and segments never change, and their names say what they cover. So there is no index
/// that a crash or a second writer could damage. Thread-safe.
public record Archive(BackupDirectory place) {
  private static final String MARKER = "CONTINUOUS";
  private static final String FULL = "full";
  private static final Pattern FULL_NAME = Pattern.compile(".*/([0-7][0-9a-f]{15})");

  public boolean exists() throws IOException {
    return place.store().size(MARKER) >= 0;
  }

  /// Returns the place as people write it.
  public String name() {
    return place.store().place();
  }

  public BackupDirectory log() {
    return place.at("log");
  }

  Store writers() {
    return place.store().at("writers");
  }

  BackupDirectory full(long timestamp) {
    return place.at("%s/%016x".formatted(FULL, timestamp));
  }

  /// Marks the place, unless it is marked.
  ///
  /// @throws BackupException if other files are in the way
  void create() throws IOException {
    if (exists()) {
      return;
    }
    if (place.isBackup()
        || !place.store().at(FULL).isEmpty()
        || !log().store().isEmpty()
        || !writers().isEmpty()) {
      throw new BackupException(
          name()
              + " holds another backup, or a folder full, log or writers; choose a new location");
    }
    place.store().write(MARKER, "See halcyon backup show.\n".getBytes(UTF_8));
  }

  /// Returns the timestamps of the full backups, finished or not, in ascending order.
  private List<Long> fullTimestamps() throws IOException {
    return place.store().at(FULL).below().stream()
        .map(folder -> FULL_NAME.matcher(folder.place()))
        .filter(Matcher::matches)
        .map(name -> Long.parseLong(name.group(1), 16))
        .sorted()
        .toList();
  }

  /// Lists what is there now.
  ///
  /// @throws BackupException if there are full backups and none can be read, as with a wrong key
  public Timeline timeline() throws IOException {
    List<Timeline.Full> fulls = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    for (long timestamp : fullTimestamps()) {
      BackupDirectory folder = full(timestamp);
      try {
        if (folder.isBackup()) {
          fulls.add(new Timeline.Full(folder, folder.manifest()));
        }
      } catch (BackupException e) {
        unreadable.add(String.valueOf(e.getMessage()));
      }
    }
    if (fulls.isEmpty() && !unreadable.isEmpty()) {
      throw new BackupException(unreadable.getLast());
    }
    return new Timeline(this, fulls, segments(Segment::file), unreadable);
  }

  /// Returns the segments that change the SQL catalog.
  public Set<Segment> withDdl() throws IOException {
    return Set.copyOf(segments(Segment::ddlMarker));
  }

  private List<Segment> segments(Function<Segment, String> name) throws IOException {
    List<Segment> segments = new ArrayList<>();
    for (String file : log().store().files()) {
      Segment segment = Segment.of(file);
      if (segment != null && name.apply(segment).equals(file)) {
        segments.add(segment);
      }
    }
    segments.sort(Comparator.comparingLong(Segment::since).thenComparingLong(Segment::until));
    return segments;
  }

  /// Deletes interrupted full backups; none may be running.
  void deleteUnfinished() throws IOException {
    for (long timestamp : fullTimestamps()) {
      if (!full(timestamp).isBackup()) {
        full(timestamp).delete();
      }
    }
  }

  /// Deletes what no moment from `limit` on needs. A damaged full backup replaces no older one.
  void expire(long limit) throws IOException {
    long needed =
        timeline().withoutDamage().fulls().stream()
            .mapToLong(Timeline.Full::timestamp)
            .filter(each -> each <= limit)
            .max()
            .orElse(0);
    // Full backups first: one without its log would look like a gap.
    for (long timestamp : fullTimestamps()) {
      if (timestamp < needed) {
        full(timestamp).delete();
      }
    }
    for (String file : log().store().files()) {
      Segment segment = Segment.of(file);
      if (segment != null && segment.until() <= needed) {
        log().store().remove(file);
      }
    }
  }

  /// Returns the timestamp of the oldest backup in the place, which a rotation may have used before
  /// or since; 0 if there is none.
  public long oldest() throws IOException {
    Stream<Long> rotated =
        new Series(place).members().stream().map(member -> member.manifest().timestamp());
    return Stream.concat(fullTimestamps().stream(), rotated).min(Long::compare).orElse(0L);
  }
}
