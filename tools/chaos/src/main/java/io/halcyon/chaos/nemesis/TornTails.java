package io.halcyon.chaos.nemesis;

import io.halcyon.core.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends torn writes to a stopped node's logs, as a power failure leaves them after an unsynced
/// write.
final class TornTails {
  private static final Logger log = LoggerFactory.getLogger(TornTails.class);
  private static final int HEADER_BYTES = 8;
  private static final int PAGE = 4096;

  /// Lengths from here up to 2 MiB take three bytes.
  private static final int ENTRY_BYTES_MIN = 4 * PAGE;

  /// The parts of two large entries that reached the disk.
  enum Shape {
    /// The first pages of the first entry.
    END_MISSING,
    /// The first pages of a first entry whose value is all zeros.
    END_MISSING_INSIDE_ZEROS,
    /// Everything except a page in the middle of the first entry.
    PAGE_MISSING,
    /// Everything except the page in which the first entry begins.
    FIRST_PAGE_MISSING
  }

  private TornTails() {}

  /// Appends a torn write to each open log file below `data`.
  static void tear(Path data, RandomGenerator random) {
    try {
      for (Path file : DataFiles.named(data, name -> name.matches("log_inprogress_[0-9]+"))) {
        Shape shape = Shape.values()[random.nextInt(Shape.values().length)];
        byte[] before = Files.readAllBytes(file);
        if (before.length >= HEADER_BYTES && before[HEADER_BYTES - 1] != 0) {
          Files.write(file, torn(before, shape, random));
          DurableFiles.force(file);
          log.atInfo().addKeyValue("file", file).addKeyValue("shape", shape).log("tail torn");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns a log file with a torn write after its complete entries.
  static byte[] torn(byte[] file, Shape shape, RandomGenerator random) {
    int end = endOfEntries(file);
    byte[] first = frame(random, shape == Shape.END_MISSING_INSIDE_ZEROS);
    byte[] second = frame(random, false);
    int length = Math.max(file.length, end + first.length + second.length + PAGE);
    byte[] torn = ByteBuffer.allocate(length).put(file, 0, end).put(first).put(second).array();
    int nextPage = (end / PAGE + 1) * PAGE;
    switch (shape) {
      case END_MISSING, END_MISSING_INSIDE_ZEROS ->
          Arrays.fill(torn, nextPage + PAGE, length, (byte) 0);
      case PAGE_MISSING -> Arrays.fill(torn, nextPage + PAGE, nextPage + 2 * PAGE, (byte) 0);
      case FIRST_PAGE_MISSING -> Arrays.fill(torn, end, nextPage, (byte) 0);
    }
    return torn;
  }

  /// Returns `length (varint) | entry | crc32c`.
  private static byte[] frame(RandomGenerator random, boolean zeros) {
    int length = ENTRY_BYTES_MIN + random.nextInt(2 * PAGE);
    byte[] entry = new byte[zeros ? 40 : length];
    random.nextBytes(entry);
    ByteBuffer frame = ByteBuffer.allocate(3 + length + Integer.BYTES);
    frame
        .put((byte) (length | 0x80))
        .put((byte) (length >> 7 | 0x80))
        .put((byte) (length >> 14))
        .put(entry);
    return frame.putInt(3 + length, checksum(frame.array(), 0, 3 + length)).array();
  }

  private static int endOfEntries(byte[] file) {
    int end = HEADER_BYTES;
    while (end < file.length && file[end] != 0) {
      int at = end;
      long length = 0;
      for (int shift = 0; at < file.length && shift < Integer.SIZE; shift += 7) {
        length |= (long) (file[at] & 0x7f) << shift;
        if (file[at++] >= 0) {
          break;
        }
      }
      if (at + length + Integer.BYTES > file.length) {
        break;
      }
      int checksumAt = at + (int) length;
      if (ByteBuffer.wrap(file).getInt(checksumAt) != checksum(file, end, checksumAt)) {
        break;
      }
      end = checksumAt + Integer.BYTES;
    }
    return end;
  }

  private static int checksum(byte[] bytes, int from, int to) {
    var checksum = new CRC32C();
    checksum.update(bytes, from, to - from);
    return (int) checksum.getValue();
  }
}
