package io.halcyon.raftstorage.ratis;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.raftstorage.engine.AppliedPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads Ratis's log files without Ratis, to tell a torn write from damage.
///
/// A file is `"RaftLog1" | entries | zeros`, an entry `length (varint) | bytes | crc32c (4 B,
/// big-endian)`, the checksum over length and bytes; the zeros are space allocated ahead. A process
/// that is killed in the middle of a write leaves the first part of the last entries and then
/// zeros. Such entries were never acknowledged, for that needs a flush after the write. Ratis takes
/// them for corruption, so {@link #settle} removes them before Ratis opens the log.
final class LogSegments {
  private static final Logger log = LoggerFactory.getLogger(LogSegments.class);
  private static final byte[] HEADER = {'R', 'a', 'f', 't', 'L', 'o', 'g', '1'};
  private static final int VARINT_BYTES_MAX = 5;
  private static final int PAGE = 4096;
  private static final int ZEROS_BEFORE_CUT = 64;
  private static final int ENTRY_BYTES_MIN = 8;
  private static final String OPEN = "log_inprogress_";
  private static final Pattern ANY = Pattern.compile("log_(inprogress_)?[0-9]+(-[0-9]+)?");
  private static final Pattern CLOSED = Pattern.compile("log_([0-9]+)-([0-9]+)");

  /// How a file reads.
  ///
  /// @param goodBytes header and entries that are right, from the start
  /// @param clean whether nothing but zeros follows them
  /// @param torn whether what follows looks like a write that was cut off
  private record Scan(int goodBytes, boolean clean, boolean torn) {}

  private LogSegments() {}

  /// Returns what is wrong with the log in `current`, if anything: an end that a kill tore off is
  /// not.
  static Optional<String> damage(Path current) throws IOException {
    for (Path file : files(current)) {
      Scan scan = scan(Files.readAllBytes(file));
      boolean open = file.getFileName().toString().startsWith(OPEN);
      if (!scan.clean() && !(open && scan.torn())) {
        return Optional.of(
            "log file " + file.getFileName() + " is damaged at byte " + scan.goodBytes());
      }
    }
    return Optional.empty();
  }

  /// Returns the {@link #damage} of a log that nobody has open, or else its {@link #gap}.
  static Optional<String> damageOrGap(Path current, long storedIndex) throws IOException {
    Optional<String> damage = damage(current);
    return damage.isPresent() ? damage : gap(current, storedIndex);
  }

  /// Returns where a file of a log that nobody has open continues neither the one before it nor, if
  /// it is the first, the store.
  ///
  /// @param storedIndex the last entry that the store has
  static Optional<String> gap(Path current, long storedIndex) throws IOException {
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

  /// Returns what is missing between the last entry of a store and the first of its log.
  static Optional<String> gapAfterStore(long startIndex, long storedIndex) {
    return startIndex > storedIndex + 1
        ? Optional.of("the log starts at " + startIndex + ", the store ends at " + storedIndex)
        : Optional.empty();
  }

  private static long firstIndex(Path file) {
    return Long.parseLong(file.getFileName().toString().replaceAll("^[^0-9]+|-.*", ""));
  }

  /// Makes the open log file in `current` what Ratis takes it for: durable as far as it reads.
  ///
  /// A torn end is removed. The rest is written again and forced to disk, as a process that was
  /// killed may not have forced it, and as pages that a disk has refused, since it was full for
  /// instance, count as written from then on (Rebello et al., "Can Applications Recover from fsync
  /// Failures?", ATC 2020). A damaged file is left as it is. One that was complete, and has lost
  /// its new name with the power, gets it again.
  static void settle(Path current) throws IOException {
    List<Path> files = files(current);
    for (Path file : files) {
      if (file.getFileName().toString().startsWith(OPEN)) {
        byte[] bytes = Files.readAllBytes(file);
        Scan scan = scan(bytes);
        if (scan.clean() || scan.torn()) {
          settle(file, scan, ByteBuffer.wrap(bytes, 0, scan.goodBytes()));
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

  private static void settle(Path file, Scan scan, ByteBuffer good) throws IOException {
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      if (!scan.clean()) {
        log.atWarn()
            .addKeyValue("file", file)
            .addKeyValue("byte", scan.goodBytes())
            .log("cut a torn end off the log");
        channel.truncate(scan.goodBytes());
      }
      while (good.hasRemaining()) {
        channel.write(good);
      }
      channel.force(true);
    }
  }

  /// Returns where the first entry begins that is not right, -1 if all are.
  static long firstWrong(Path file) throws IOException {
    Scan scan = scan(Files.readAllBytes(file));
    return scan.clean() ? -1 : scan.goodBytes();
  }

  /// Lists the files of the log in `current`.
  static List<Path> files(Path current) throws IOException {
    if (!Files.isDirectory(current)) {
      return List.of();
    }
    try (var all = Files.list(current)) {
      return all.filter(file -> ANY.matcher(file.getFileName().toString()).matches())
          .sorted()
          .toList();
    }
  }

  /// Returns whether a log that nobody has open ends before an entry; false if its end is damaged.
  static boolean endsBefore(Path current, long index) throws IOException {
    Path last =
        files(current).stream().max(Comparator.comparingLong(LogSegments::firstIndex)).orElse(null);
    return last != null && firstIndex(last) + entries(last).size() <= index && firstWrong(last) < 0;
  }

  /// Lists the files that are no longer written to, the oldest first; while the log is in use, too.
  static List<LogRetention.Segment> closed(Path current) throws IOException {
    List<LogRetention.Segment> closed = new ArrayList<>();
    for (Path file : files(current)) {
      Matcher name = CLOSED.matcher(file.getFileName().toString());
      if (name.matches()) {
        closed.add(
            new LogRetention.Segment(
                Long.parseLong(name.group(1)),
                Long.parseLong(name.group(2)),
                file.toFile().length()));
      }
    }
    closed.sort(Comparator.comparingLong(LogRetention.Segment::firstIndex));
    return closed;
  }

  /// Returns the entries of a file, as far as they are right.
  static List<LogEntryProto> entries(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int end = scan(bytes).goodBytes();
    List<LogEntryProto> entries = new ArrayList<>();
    for (int at = HEADER.length; at < end; at = entryEnd(bytes, at)) {
      entries.add(LogEntryProto.parseDelimitedFrom(new ByteArrayInputStream(bytes, at, end - at)));
    }
    return entries;
  }

  /// Continues a log that nobody has open with a new file, which is there whole or not at all.
  static void append(Path current, List<LogEntryProto> entries) throws IOException {
    for (Path file : files(current)) {
      if (file.getFileName().toString().startsWith(OPEN)) {
        close(file);
      }
    }
    DurableFiles.write(current.resolve(OPEN + entries.getFirst().getIndex()), encoded(entries));
  }

  private static void close(Path open) throws IOException {
    List<LogEntryProto> entries = entries(open);
    if (entries.isEmpty()) {
      Files.delete(open);
      return;
    }
    DurableFiles.write(open, encoded(entries));
    DurableFiles.move(
        open,
        open.resolveSibling(
            "log_" + entries.getFirst().getIndex() + "-" + entries.getLast().getIndex()));
  }

  private static byte[] encoded(List<LogEntryProto> entries) throws IOException {
    var file = new ByteArrayOutputStream();
    file.write(HEADER);
    for (LogEntryProto entry : entries) {
      var checksum = new CRC32C();
      entry.writeDelimitedTo(new CheckedOutputStream(file, checksum));
      file.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
    }
    return file.toByteArray();
  }

  private static Scan scan(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    if (bytes.length < HEADER.length || !Arrays.equals(bytes, 0, 8, HEADER, 0, 8)) {
      boolean prefix = end <= HEADER.length && Arrays.equals(bytes, 0, end, HEADER, 0, end);
      return new Scan(0, end == 0, prefix);
    }
    int position = HEADER.length;
    while (position < bytes.length && bytes[position] != 0) {
      int next = entryEnd(bytes, position);
      if (next < 0 || !checksumHolds(bytes, position, next)) {
        return new Scan(position, false, torn(bytes, position, next, end));
      }
      position = next;
    }
    return new Scan(position, end <= position, false);
  }

  /// Returns where the entry at `position` ends by its length, -1 if the length makes no sense.
  private static int entryEnd(byte[] bytes, int position) {
    long length = 0;
    for (int i = 0; i < VARINT_BYTES_MAX; i++) {
      if (position + i >= bytes.length) {
        return -1;
      }
      byte b = bytes[position + i];
      length |= (long) (b & 0x7f) << (7 * i);
      if (b >= 0) {
        long next = position + i + 1 + length + 4;
        return next > Integer.MAX_VALUE ? -1 : (int) next;
      }
    }
    return -1;
  }

  private static boolean checksumHolds(byte[] bytes, int position, int next) {
    if (next > bytes.length) {
      return false;
    }
    var checksum = new CRC32C();
    checksum.update(bytes, position, next - 4 - position);
    return (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(next - 4);
  }

  /// The entry's end was not written: zeros from a page boundary inside it on, as a killed `write`
  /// leaves them, and no other entry after it, as a flipped length would leave them.
  private static boolean torn(byte[] bytes, int position, int next, int end) {
    if (next < 0) {
      return bytes.length - position < VARINT_BYTES_MAX;
    }
    int cut = (end + PAGE - 1) / PAGE * PAGE;
    boolean cutAtPage = cut < next && cut - end <= ZEROS_BEFORE_CUT;
    boolean cutAtEnd = next > bytes.length && end > bytes.length - ZEROS_BEFORE_CUT;
    return (cutAtPage || cutAtEnd) && !entryFollows(bytes, position + 1, end);
  }

  private static boolean entryFollows(byte[] bytes, int from, int end) {
    for (int position = from; position < end; position++) {
      int next = entryEnd(bytes, position);
      if (next > position + ENTRY_BYTES_MIN
          && next <= end
          && checksumHolds(bytes, position, next)) {
        return true;
      }
    }
    return false;
  }

  /// Deletes the files of a log that nobody has open; the directory is not forced.
  static void deleteAll(Path current) throws IOException {
    for (Path file : files(current)) {
      Files.delete(file);
    }
  }

  /// Returns the files before the last gap of a log that nobody has open, if what follows that
  /// continues the store; else none.
  static List<Path> beforeNeedlessGap(Path current, AppliedPosition stored) throws IOException {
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

  /// Returns whether files begin just behind the store's last entry, or have that very entry.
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

  private static List<Path> inOrder(Path current) throws IOException {
    return files(current).stream()
        .sorted(Comparator.comparingLong(LogSegments::firstIndex))
        .toList();
  }
}
