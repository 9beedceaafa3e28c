package io.halcyon.backup.continuous;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupClaim;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.series.Retention;
import io.halcyon.backup.series.Series;
import io.halcyon.backup.store.Store;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A location that holds a continuous backup.
///
/// ```
/// CONTINUOUS         marker file
/// full/TIMESTAMP/    a full backup, see BackupDirectory
/// log/               see Segment
/// writers/           see WriterLease
/// ```
///
/// Backups and segments are immutable, and their names encode the timestamps that they cover. There
/// is therefore no index that a crash or a second writer could corrupt. Thread-safe.
public record Archive(BackupDirectory place) {
  private static final Logger log = LoggerFactory.getLogger(Archive.class);
  private static final String MARKER = "CONTINUOUS";
  private static final String FULL = "full";
  private static final Pattern FULL_NAME = Pattern.compile(".*/([0-7][0-9a-f]{15})");

  public boolean exists() throws IOException {
    return place.store().size(MARKER) >= 0;
  }

  /// Returns whether a folder of the location is reserved for a continuous backup that is there.
  public boolean reserves(String folder) throws IOException {
    return Set.of(FULL, "log", "writers").contains(folder) && exists();
  }

  /// Returns the location as a path or URL.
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

  /// Writes the marker file unless it exists.
  ///
  /// @throws BackupException if the location contains conflicting files
  void create() throws IOException {
    if (exists()) {
      return;
    }
    if (place.isBackup()
        || !place.store().at(FULL).isEmpty()
        || !log().store().isEmpty()
        || !writers().isEmpty()) {
      throw occupied();
    }
    place.store().write(MARKER, "See halcyon backup show.\n".getBytes(UTF_8));
    // A single backup looks for the marker after it has taken its claim, so one sees the other.
    if (BackupClaim.isTaken(place)) {
      place.store().remove(MARKER);
      throw occupied();
    }
  }

  private BackupException occupied() {
    return new BackupException(
        name() + " holds another backup, or a folder full, log or writers; choose a new location");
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

  /// Lists the current full backups and segments.
  ///
  /// @throws BackupException if there are full backups and none can be read, for example with a
  ///   wrong key
  public Timeline timeline() throws IOException {
    List<String> unreadable = new ArrayList<>();
    List<Timeline.Full> fulls = fulls(unreadable::add);
    if (fulls.isEmpty() && !unreadable.isEmpty()) {
      throw new BackupException(unreadable.getLast());
    }
    return new Timeline(this, fulls, segments(Segment::file), unreadable);
  }

  /// Returns the finished full backups, oldest first.
  ///
  /// @param unreadable gets an error message for each that is left out
  private List<Timeline.Full> fulls(Consumer<String> unreadable) throws IOException {
    List<Timeline.Full> fulls = new ArrayList<>();
    for (long timestamp : fullTimestamps()) {
      BackupDirectory folder = full(timestamp);
      try {
        if (folder.isBackup()) {
          fulls.add(new Timeline.Full(folder, folder.manifest()));
        }
      } catch (BackupException e) {
        unreadable.accept(String.valueOf(e.getMessage()));
      }
    }
    return fulls;
  }

  private List<Series.Member> members() throws IOException {
    List<Series.Member> members = new ArrayList<>();
    Consumer<String> unreadable =
        problem ->
            log.atWarn()
                .addKeyValue("problem", problem)
                .log("a full backup cannot be read; it stays until it is removed");
    for (Timeline.Full full : fulls(unreadable)) {
      members.add(new Series.Member(full.directory(), full.manifest(), !full.directory().isKept()));
    }
    return members;
  }

  /// Keeps a cluster that was installed again after a disaster from making its empty backup the
  /// newest in the location that it has yet to restore. Rotated backups there count too.
  ///
  /// @param restored whether the backup of another cluster has been restored into this one
  /// @throws BackupException if the newest backup is another cluster's, and this one has neither
  ///   been restored nor used the location before
  public void requireOwn(String cluster, BooleanSupplier restored) throws IOException {
    List<Series.Member> all = new ArrayList<>(new Series(place).members());
    if (exists()) {
      all.addAll(members());
    }
    all.sort(Comparator.comparingLong(Series.Member::timestamp));
    Predicate<Series.Member> own = member -> member.manifest().clusterId().equals(cluster);
    if (!all.isEmpty()
        && !own.test(all.getLast())
        && !Lists.any(all, own.and(Series.Member::rotated))
        && !restored.getAsBoolean()) {
      throw new BackupException(
          "the newest backup in %s is of another cluster; restore it first, or choose another path"
              .formatted(name()));
    }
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

  /// Deletes the interrupted full backups before a timestamp. A later writer begins no earlier one.
  void deleteUnfinished(long before) throws IOException {
    for (long timestamp : fullTimestamps()) {
      if (timestamp < before && !full(timestamp).isBackup()) {
        full(timestamp).delete();
      }
    }
  }

  /// Deletes the full backups that {@link Retention} lets go, and the log before the oldest one
  /// that stays.
  ///
  /// @param limit the oldest timestamp that must stay restorable
  void expire(long limit, long now) throws IOException {
    // Delete full backups first, because a full backup without its log would look like a gap.
    Retention.Outcome outcome =
        new Retention(limit, Instant.ofEpochMilli(HlcTimestamp.millisOf(now)), true)
            .apply(members(), Instant.MIN);
    outcome.warnings().forEach(log::warn);
    // Without an intact backup at the limit, an unreadable one may be repaired and need its log.
    for (Series.Member full : outcome.remaining()) {
      if (full.timestamp() <= limit && full.directory().damage(full.manifest()).isEmpty()) {
        deleteBefore(outcome.remaining().getFirst().timestamp());
        return;
      }
    }
  }

  private void deleteBefore(long needed) throws IOException {
    deleteUnfinished(needed);
    for (String file : log().store().files()) {
      Segment segment = Segment.of(file);
      if (segment != null && segment.until() <= needed) {
        log().store().remove(file);
      }
    }
  }

  /// Returns the timestamp of the oldest backup in the location, including backups that a rotation
  /// wrote there; 0 if there is none.
  public long oldest() throws IOException {
    Stream<Long> rotated =
        new Series(place).members().stream().map(member -> member.manifest().timestamp());
    return Stream.concat(fullTimestamps().stream(), rotated).min(Long::compare).orElse(0L);
  }
}
