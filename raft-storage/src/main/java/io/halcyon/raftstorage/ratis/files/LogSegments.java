package io.halcyon.raftstorage.ratis.files;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and repairs Ratis's log files without Ratis; {@link SegmentScan} has their format.
///
/// A crash during a write leaves a torn tail: entries that were never synced, and so never
/// acknowledged. Ratis treats those as corruption, so {@link #recover} removes them before Ratis
/// opens the log. A tail is torn if it is above the {@link SyncMark} and looks partly written.
/// Without a sync mark, only a truncated last entry counts as torn.
public final class LogSegments {
  private static final Logger log = LoggerFactory.getLogger(LogSegments.class);

  private static final String OPEN = "log_inprogress_";
  private static final Pattern ANY = Pattern.compile("log_(inprogress_)?[0-9]+(-[0-9]+)?");
  private static final Pattern CLOSED = Pattern.compile("log_([0-9]+)-([0-9]+)");

  /// The file that is being written to.
  ///
  /// @param bytes its length, preallocation included
  public record Open(long firstIndex, long bytes) {
    public static final Open NONE = new Open(-1, 0);
  }

  private LogSegments() {}

  /// Returns a description of any damage to the log in `current`. A torn tail does not count as
  /// damage.
  public static Optional<String> damage(Path current) throws IOException {
    for (Path file : files(current)) {
      Optional<String> damage = damage(current, file, SegmentScan.of(file));
      if (damage.isPresent()) {
        return damage;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> damage(Path current, Path file, SegmentScan scan)
      throws IOException {
    return scan.clean() || isTorn(current, file, scan)
        ? Optional.empty()
        : Optional.of("log file " + file.getFileName() + " is damaged at byte " + scan.goodBytes());
  }

  private static boolean isTorn(Path current, Path file, SegmentScan scan) throws IOException {
    if (!file.getFileName().toString().startsWith(OPEN)) {
      return false;
    }
    Optional<SyncMark.Position> synced = SyncMark.read(current);
    return synced.isEmpty()
        ? scan.looksCutShort()
        : firstIndex(file) + scan.count() > synced.get().index() && scan.looksPartlyWritten();
  }

  /// Returns a description of any damage at the end of a log that is not open: a damaged last file,
  /// or synced entries that neither the log nor the store has. Ratis would accept some cases of
  /// both.
  ///
  /// @param storedIndex the last entry that the store has
  public static Optional<String> damageAtEnd(Path current, long storedIndex) throws IOException {
    List<Path> files = inOrder(current);
    long last = storedIndex;
    if (!files.isEmpty()) {
      SegmentScan scan = SegmentScan.of(files.getLast());
      Optional<String> damage = damage(current, files.getLast(), scan);
      if (damage.isPresent()) {
        return damage;
      }
      last = Math.max(last, firstIndex(files.getLast()) + scan.count() - 1);
    }
    SyncMark.Position synced = SyncMark.read(current).orElse(null);
    return synced != null && last < synced.index() && TermFile.term(current) <= synced.term()
        ? Optional.of(
            "the log ends at entry %d, but was synced up to entry %d"
                .formatted(last, synced.index()))
        : Optional.empty();
  }

  /// Returns the {@link #damage} of a log that is not open, or else its {@link #gap}.
  public static Optional<String> damageOrGap(Path current, long storedIndex) throws IOException {
    Optional<String> damage = damage(current);
    return damage.isPresent() ? damage : gap(current, storedIndex);
  }

  /// Returns a description of the first gap in a log that is not open: between two files, or
  /// between the store and the first file.
  ///
  /// @param storedIndex the last entry that the store has
  public static Optional<String> gap(Path current, long storedIndex) throws IOException {
    List<Path> files = inOrder(current);
    Optional<String> atStart =
        files.stream().findFirst().flatMap(first -> gapAfterStore(firstIndex(first), storedIndex));
    if (atStart.isPresent()) {
      return atStart;
    }
    for (int i = 1; i < files.size(); i++) {
      Matcher before = CLOSED.matcher(files.get(i - 1).getFileName().toString());
      if (!before.matches() || Long.parseLong(before.group(2)) + 1 != firstIndex(files.get(i))) {
        return Optional.of(
            "log file %s does not follow %s"
                .formatted(files.get(i).getFileName(), files.get(i - 1).getFileName()));
      }
    }
    return Optional.empty();
  }

  /// Returns a description of any gap between a store's last entry and its log's first.
  public static Optional<String> gapAfterStore(long startIndex, long storedIndex) {
    return startIndex > storedIndex + 1
        ? Optional.of("the log starts at " + startIndex + ", the store ends at " + storedIndex)
        : Optional.empty();
  }

  private static long firstIndex(Path file) {
    return Long.parseLong(file.getFileName().toString().replaceAll("^[^0-9]+|-.*", ""));
  }

  /// Recovers the open segment in `current`, so that all its readable entries are durable, as Ratis
  /// assumes.
  ///
  /// A torn tail is removed. The rest is rewritten and synced, for two reasons: a killed process
  /// may not have synced it, and the kernel marks pages as clean after a failed write, for example
  /// to a full disk (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020). A
  /// damaged file is left unchanged. A complete segment whose rename was lost in a power failure is
  /// renamed again.
  public static void recover(Path current) throws IOException {
    List<Path> files = files(current);
    for (Path file : files) {
      if (file.getFileName().toString().startsWith(OPEN)) {
        SegmentScan scan = SegmentScan.of(file);
        if (scan.clean() || isTorn(current, file, scan)) {
          recover(file, scan);
        }
        if (scan.clean() && isFollowed(file, files)) {
          close(file);
        }
      }
    }
  }

  private static boolean isFollowed(Path open, List<Path> files) throws IOException {
    long first = firstIndex(open);
    if (files.stream().allMatch(file -> firstIndex(file) <= first)) {
      return false;
    }
    long next = first + entries(open).size();
    return next > first && files.stream().anyMatch(file -> firstIndex(file) == next);
  }

  private static void recover(Path file, SegmentScan scan) throws IOException {
    ByteBuffer good = scan.goodPart();
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      if (!scan.clean()) {
        log.atWarn()
            .addKeyValue("file", file)
            .addKeyValue("byte", scan.goodBytes())
            .addKeyValue("firstIndex", firstIndex(file) + scan.count())
            .log("cut a torn end off the log");
        channel.truncate(scan.goodBytes());
      }
      while (good.hasRemaining()) {
        channel.write(good);
      }
      channel.force(true);
    }
  }

  /// Returns the position of the first bad entry, or -1 if there is none.
  static long firstBadPosition(Path file) throws IOException {
    SegmentScan scan = SegmentScan.of(file);
    return scan.clean() ? -1 : scan.goodBytes();
  }

  /// Lists the files of the log in `current`.
  public static List<Path> files(Path current) throws IOException {
    return StrictFiles.list(current).stream()
        .filter(file -> ANY.matcher(file.getFileName().toString()).matches())
        .toList();
  }

  /// Returns whether a log that is not open ends before `index`. Returns false if its tail is
  /// damaged.
  static boolean endsBefore(Path current, long index) throws IOException {
    Path last =
        files(current).stream().max(Comparator.comparingLong(LogSegments::firstIndex)).orElse(null);
    return last != null
        && firstIndex(last) + entries(last).size() <= index
        && firstBadPosition(last) < 0;
  }

  /// Lists the closed segments, oldest first. Safe while the log is in use.
  public static List<ClosedSegment> closed(Path current) throws IOException {
    List<ClosedSegment> closed = new ArrayList<>();
    for (Path file : files(current)) {
      Matcher name = CLOSED.matcher(file.getFileName().toString());
      if (name.matches()) {
        closed.add(
            new ClosedSegment(
                Long.parseLong(name.group(1)),
                Long.parseLong(name.group(2)),
                StrictFiles.sizeOrZero(file)));
      }
    }
    closed.sort(Comparator.comparingLong(ClosedSegment::firstIndex));
    return closed;
  }

  /// Returns the open file of a log that is in use.
  public static Open open(Path current) throws IOException {
    for (Path file : files(current)) {
      if (file.getFileName().toString().startsWith(OPEN)) {
        return new Open(firstIndex(file), StrictFiles.sizeOrZero(file));
      }
    }
    return Open.NONE;
  }

  /// Returns the entries of a file up to the first bad one.
  public static List<LogEntryProto> entries(Path file) throws IOException {
    return SegmentScan.of(file).entries();
  }

  /// Atomically appends a new segment to a log that is not open.
  public static void append(Path current, List<LogEntryProto> entries) throws IOException {
    for (Path file : files(current)) {
      if (file.getFileName().toString().startsWith(OPEN)) {
        close(file);
      }
    }
    writeOpen(current, entries);
  }

  /// Atomically writes an open segment with at least one entry, and returns its path.
  public static Path writeOpen(Path current, List<LogEntryProto> entries) throws IOException {
    Path file = current.resolve(OPEN + entries.getFirst().getIndex());
    DurableFiles.write(file, SegmentScan.encode(entries));
    return file;
  }

  private static void close(Path open) throws IOException {
    List<LogEntryProto> entries = entries(open);
    if (entries.isEmpty()) {
      Files.delete(open);
      return;
    }
    DurableFiles.write(open, SegmentScan.encode(entries));
    DurableFiles.move(
        open,
        open.resolveSibling(
            "log_" + entries.getFirst().getIndex() + "-" + entries.getLast().getIndex()));
  }

  /// Deletes the files of a log that is not open. Does not sync the directory.
  public static void deleteAll(Path current) throws IOException {
    for (Path file : files(current)) {
      Files.delete(file);
    }
  }

  /// Returns the files before the last gap of a log that is not open, if the files after the gap
  /// continue the store. Otherwise returns none.
  static List<Path> obsoleteBeforeGap(Path current, AppliedPosition stored) throws IOException {
    List<Path> files = inOrder(current);
    for (int i = files.size() - 1; i > 0; i--) {
      if (nextIndex(files.get(i - 1)) < firstIndex(files.get(i))) {
        return continues(files.subList(i, files.size()), stored) ? files.subList(0, i) : List.of();
      }
    }
    return List.of();
  }

  private static long nextIndex(Path file) throws IOException {
    Matcher name = CLOSED.matcher(file.getFileName().toString());
    return name.matches()
        ? Long.parseLong(name.group(2)) + 1
        : firstIndex(file) + entries(file).size();
  }

  /// Returns whether the files begin right after the store's last entry, or contain that entry.
  private static boolean continues(List<Path> files, AppliedPosition stored) throws IOException {
    for (Path file : files.reversed()) {
      if (firstIndex(file) <= stored.index()) {
        return entries(file).stream()
            .anyMatch(
                entry -> entry.getIndex() == stored.index() && entry.getTerm() == stored.term());
      }
    }
    return firstIndex(files.getFirst()) == stored.index() + 1;
  }

  /// Lists the files of the log in `current`, the oldest first.
  public static List<Path> inOrder(Path current) throws IOException {
    return files(current).stream()
        .sorted(Comparator.comparingLong(LogSegments::firstIndex))
        .toList();
  }
}
