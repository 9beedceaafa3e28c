package io.halcyon.raftstorage.ratis.files;

import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// Parses one log file up to the first bad checksum, and classifies the bytes that follow.
///
/// A file is `"RaftLog1" | frames | zeros`; the zeros are preallocated space. A frame is `length
/// (varint) | entry | crc32c (4 B, big-endian)`, with the checksum over length and entry.
///
/// Immutable.
public final class SegmentScan {
  private static final byte[] HEADER = {'R', 'a', 'f', 't', 'L', 'o', 'g', '1'};
  private static final int VARINT_BYTES_MAX = 5;
  private static final int CHECKSUM_BYTES = Integer.BYTES;
  private static final int FRAME_BYTES_MIN = 9;
  private static final int SECTOR = 512;
  private static final int PAGE = 4096;

  /// The protobuf tag of the term, with which every entry begins.
  private static final byte TERM_TAG = 8;

  private final byte[] bytes;

  /// The position after the last byte that is not zero.
  private final int end;

  private final int goodBytes;
  private final int count;

  public SegmentScan(byte[] bytes) {
    this.bytes = bytes;
    int last = bytes.length;
    while (last > 0 && bytes[last - 1] == 0) {
      last--;
    }
    this.end = last;
    int position = 0;
    int frames = 0;
    if (bytes.length >= HEADER.length && beginsLikeHeader(HEADER.length)) {
      for (position = HEADER.length; isFrame(position); position = frameEnd(position)) {
        frames++;
      }
    }
    this.goodBytes = position;
    this.count = frames;
  }

  /// @throws ReadErrors.UnreadableFileException on a read error
  static SegmentScan of(Path file) throws IOException {
    return new SegmentScan(ReadErrors.readAllBytes(file));
  }

  /// Returns the content of a file with these entries.
  static byte[] encode(List<LogEntryProto> entries) throws IOException {
    var file = new ByteArrayOutputStream();
    file.write(HEADER);
    for (LogEntryProto entry : entries) {
      var checksum = new CRC32C();
      entry.writeDelimitedTo(new CheckedOutputStream(file, checksum));
      file.write(ByteBuffer.allocate(CHECKSUM_BYTES).putInt((int) checksum.getValue()).array());
    }
    return file.toByteArray();
  }

  /// Returns the length of the *good part*: the header and the intact frames that follow it.
  public int goodBytes() {
    return goodBytes;
  }

  ByteBuffer goodPart() {
    return ByteBuffer.wrap(bytes, 0, goodBytes).asReadOnlyBuffer();
  }

  /// Returns the number of frames in the good part.
  int count() {
    return count;
  }

  /// Returns whether only zeros follow the good part.
  public boolean clean() {
    return end <= goodBytes;
  }

  /// Returns the entries of the good part.
  List<LogEntryProto> entries() throws IOException {
    List<LogEntryProto> entries = new ArrayList<>();
    for (int at = HEADER.length; at < goodBytes; at = frameEnd(at)) {
      entries.add(entry(at));
    }
    return entries;
  }

  /// Returns the entries of all intact frames, including those after the damage.
  public List<LogEntryProto> salvage() throws IOException {
    List<LogEntryProto> entries = entries();
    for (int at = nextEntry(goodBytes); at < end; at = nextEntry(frameEnd(at))) {
      entries.add(entry(at));
    }
    return entries;
  }

  /// Returns whether the first bad frame lacks its end or a sector. Until a file is synced its
  /// sectors reach the disk in any order, so intact frames may follow.
  boolean looksPartlyWritten() {
    return lacksSector() || lacksEnd();
  }

  /// Returns whether the data stops inside the last frame, at a page boundary or at the end of the
  /// file, as after a killed `write`.
  boolean looksCutShort() {
    if (!lacksEnd()) {
      return false;
    }
    int next = goodBytes == 0 ? -1 : frameEnd(goodBytes);
    boolean atBoundary = next < 0 || next > bytes.length || Math.ceilDiv(end, PAGE) * PAGE < next;
    return atBoundary && !frameFollows();
  }

  private boolean lacksSector() {
    int next = Math.min(bytes.length, Math.max(frameEnd(goodBytes), goodBytes + 1));
    for (int from = goodBytes; from < next; from = (from / SECTOR + 1) * SECTOR) {
      int to = Math.min(bytes.length, (from / SECTOR + 1) * SECTOR);
      // Zeros after the last data prove nothing, because a damaged length could also point into
      // them.
      if (to < end && IntStream.range(from, to).allMatch(at -> bytes[at] == 0)) {
        return true;
      }
    }
    return false;
  }

  private boolean lacksEnd() {
    if (goodBytes == 0) {
      return end <= HEADER.length && beginsLikeHeader(end);
    }
    int next = frameEnd(goodBytes);
    if (next < 0) {
      return bytes.length - goodBytes < VARINT_BYTES_MAX;
    }
    int checksumAt = next - CHECKSUM_BYTES;
    if (end <= checksumAt) {
      return !onlyLengthIsWrong();
    }
    return end < next
        && Arrays.equals(
            bytes, checksumAt, end, checksum(goodBytes, checksumAt), 0, end - checksumAt);
  }

  /// A damaged length can make an intact frame seem to reach beyond the data.
  private boolean onlyLengthIsWrong() {
    if (nextEntry(goodBytes + 1) < end && !lacksSector()) {
      return true;
    }
    // The checksum may end in zeros.
    for (int next = end; next < end + CHECKSUM_BYTES && next <= bytes.length; next++) {
      for (int width = 1; width < VARINT_BYTES_MAX; width++) {
        int length = next - CHECKSUM_BYTES - goodBytes - width;
        if (length > 0 && holdsWithLength(width, length)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean holdsWithLength(int width, int length) {
    var checksum = new CRC32C();
    for (int i = 0; i < width; i++) {
      checksum.update(((length >>> (7 * i)) & 0x7f) | (i < width - 1 ? 0x80 : 0));
    }
    checksum.update(bytes, goodBytes + width, length);
    return (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(goodBytes + width + length);
  }

  private boolean frameFollows() {
    return IntStream.range(goodBytes + 1, end)
        .anyMatch(at -> frameEnd(at) <= end + CHECKSUM_BYTES && isPlausibleFrame(at));
  }

  /// Returns the first position from `from` on at which an intact frame holds an entry, or `end`.
  private int nextEntry(int from) {
    for (int at = from; at < end; at++) {
      int body = at;
      while (body < end && body - at < VARINT_BYTES_MAX && bytes[body] < 0) {
        body++;
      }
      if (body + 1 < end && bytes[body + 1] == TERM_TAG && isPlausibleFrame(at)) {
        return at;
      }
    }
    return end;
  }

  private LogEntryProto entry(int position) throws IOException {
    return LogEntryProto.parseDelimitedFrom(
        new ByteArrayInputStream(bytes, position, bytes.length - position));
  }

  private boolean beginsLikeHeader(int length) {
    return Arrays.equals(bytes, 0, length, HEADER, 0, length);
  }

  private boolean isPlausibleFrame(int position) {
    return frameEnd(position) >= position + FRAME_BYTES_MIN && isFrame(position);
  }

  private boolean isFrame(int position) {
    int next = frameEnd(position);
    if (next < 0 || next > bytes.length || bytes[position] == 0) {
      return false;
    }
    int checksumAt = next - CHECKSUM_BYTES;
    return Arrays.equals(
        bytes, checksumAt, next, checksum(position, checksumAt), 0, CHECKSUM_BYTES);
  }

  private byte[] checksum(int from, int to) {
    var checksum = new CRC32C();
    checksum.update(bytes, from, to - from);
    return ByteBuffer.allocate(CHECKSUM_BYTES).putInt((int) checksum.getValue()).array();
  }

  /// Returns the end of the frame at `position` according to its length field, or -1 if that field
  /// is invalid.
  private int frameEnd(int position) {
    long length = 0;
    for (int i = 0; i < VARINT_BYTES_MAX && position + i < bytes.length; i++) {
      byte b = bytes[position + i];
      length |= (long) (b & 0x7f) << (7 * i);
      if (b >= 0) {
        long next = position + i + 1 + length + CHECKSUM_BYTES;
        return next > Integer.MAX_VALUE ? -1 : (int) next;
      }
    }
    return -1;
  }
}
