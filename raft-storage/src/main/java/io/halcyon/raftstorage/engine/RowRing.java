package io.halcyon.raftstorage.engine;

import io.halcyon.core.ring.Tokens;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// One stripe of the {@link RowCache}: records of `newest` by owner and key.
///
/// Rows are appended to a ring buffer of segments, which are allocated on first use. The oldest
/// segment is overwritten. An updated row stays in place if it fits. An eight-way set-associative
/// table holds the rows' positions.
///
/// Row: `owner (4) | key length (2) | record capacity (2) | record length (2) | key | record`.
///
/// Not thread-safe.
final class RowRing {
  /// The maximum combined size of a cached key and value.
  static final int ROW_BYTES_MAX = 4096;

  /// The result of {@link #get} for a cache miss.
  static final int MISSING = -1;

  /// The record length of a key that is cached as absent.
  static final int ABSENT = 0;

  private static final int KEY_LENGTH_AT = 4;
  private static final int ROOM_AT = 6;
  private static final int RECORD_LENGTH_AT = 8;
  private static final int HEADER = 10;
  private static final int SEGMENT_BYTES = 16 * 1024;

  /// The number of slots in one CPU cache line.
  private static final int WAYS = 8;

  /// The table has one slot per this many bytes of rows.
  private static final int BYTES_PER_PLACE = 64;

  private static final int TAG_BITS = 16;

  /// `position + 1 (48 bits) | tag (16 bits)` of a row, 0 for none.
  private final long[] places;

  private final byte[][] segments;

  /// The position of the next row. It only grows, and is mapped onto the ring.
  private long head;

  /// A cache key: an owner id and a slice that holds the row's key.
  static final class Name {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final int owner;
    private final byte[] key;
    private final int offset;
    private final int length;

    /// The lowest bits select the slot, the bits from 32 up select the ring, and the highest bits
    /// are the tag.
    private final long hash;

    Name(int owner, byte[] key, int offset, int length) {
      this.owner = owner;
      this.key = key;
      this.offset = offset;
      this.length = length;
      this.hash = (Tokens.of(key, offset, length) + owner) * GOLDEN_RATIO;
    }

    /// Returns the index of the row's ring. `rings` must be a power of two.
    int ring(int rings) {
      return (int) (hash >>> Integer.SIZE) & (rings - 1);
    }
  }

  /// @param bytes memory limit for rows, a power of two of at least 64 KiB
  RowRing(int bytes) {
    if (Integer.bitCount(bytes) != 1 || bytes < 4 * SEGMENT_BYTES) {
      throw new IllegalArgumentException("not a power of two of at least 64 KiB: " + bytes);
    }
    places = new long[bytes / BYTES_PER_PLACE];
    segments = new byte[bytes / SEGMENT_BYTES][];
  }

  /// Copies as much of a row's record as fits. Returns the record's full length, or {@link
  /// #MISSING}.
  int get(Name name, byte[] target) {
    int place = place(name);
    if (place < 0) {
      return MISSING;
    }
    long position = position(places[place]);
    byte[] segment = segment(position);
    int at = within(position);
    int length = (short) Layout.SHORT.get(segment, at + RECORD_LENGTH_AT);
    System.arraycopy(
        segment, at + HEADER + name.length, target, 0, Math.min(length, target.length));
    return length;
  }

  /// Inserts or replaces a row. A row that is too large only evicts the previous one.
  ///
  /// @param row null if the key is absent
  void put(Name name, @Nullable VersionSlice row) {
    int place = place(name);
    if (name.length + (row == null ? 0 : row.length()) > ROW_BYTES_MAX) {
      forget(place);
      return;
    }
    int length = row == null ? ABSENT : Layout.NEWEST_HEADER + row.length();
    long position = place < 0 ? 0 : position(places[place]);
    if (place < 0
        || (short) Layout.SHORT.get(segment(position), within(position) + ROOM_AT) < length) {
      position = append(name, length);
      places[place < 0 ? victim(name) : place] = (position + 1) << TAG_BITS | tag(name);
    }
    byte[] segment = segment(position);
    int at = within(position);
    Layout.SHORT.set(segment, at + RECORD_LENGTH_AT, (short) length);
    if (row != null) {
      row.writeNewest(segment, at + HEADER + name.length);
    }
  }

  void remove(Name name) {
    forget(place(name));
  }

  private void forget(int place) {
    if (place >= 0) {
      places[place] = 0;
    }
  }

  /// Allocates space for a row at the head of the ring, writes its owner and key, and returns its
  /// position.
  private long append(Name name, int recordLength) {
    int bytes = HEADER + name.length + recordLength;
    if (within(head) + bytes > SEGMENT_BYTES) {
      head += SEGMENT_BYTES - within(head);
    }
    int number = (int) (head / SEGMENT_BYTES) & (segments.length - 1);
    byte[] segment = segments[number];
    if (segment == null) {
      segment = new byte[SEGMENT_BYTES];
      segments[number] = segment;
    }
    int at = within(head);
    Layout.INT.set(segment, at, name.owner);
    Layout.SHORT.set(segment, at + KEY_LENGTH_AT, (short) name.length);
    Layout.SHORT.set(segment, at + ROOM_AT, (short) recordLength);
    System.arraycopy(name.key, name.offset, segment, at + HEADER, name.length);
    long position = head;
    head += bytes;
    return position;
  }

  /// Returns the table slot of a row, or -1.
  private int place(Name name) {
    int first = firstWay(name);
    int tag = tag(name);
    for (int place = first; place < first + WAYS; place++) {
      long known = places[place];
      if (known != 0 && (known & (1 << TAG_BITS) - 1) == tag && has(position(known), name)) {
        return place;
      }
    }
    return -1;
  }

  /// Returns whether the row at a position has not been overwritten and has the given owner and
  /// key.
  private boolean has(long position, Name name) {
    if (position / SEGMENT_BYTES <= (head - 1) / SEGMENT_BYTES - segments.length) {
      return false;
    }
    byte[] segment = segment(position);
    int at = within(position);
    int start = at + HEADER;
    return (int) Layout.INT.get(segment, at) == name.owner
        && (short) Layout.SHORT.get(segment, at + KEY_LENGTH_AT) == name.length
        && Arrays.equals(
            segment, start, start + name.length, name.key, name.offset, name.offset + name.length);
  }

  /// Returns the slot for a new row: a free one, or else that of the oldest row.
  private int victim(Name name) {
    int victim = firstWay(name);
    for (int place = victim + 1; place % WAYS != 0; place++) {
      if (places[place] < places[victim]) {
        victim = place;
      }
    }
    return victim;
  }

  private byte[] segment(long position) {
    return segments[(int) (position / SEGMENT_BYTES) & (segments.length - 1)];
  }

  private int firstWay(Name name) {
    return (int) name.hash & (places.length - WAYS);
  }

  private static long position(long place) {
    return (place >>> TAG_BITS) - 1;
  }

  private static int within(long position) {
    return (int) (position % SEGMENT_BYTES);
  }

  private static int tag(Name name) {
    return (int) (name.hash >>> (Long.SIZE - TAG_BITS));
  }
}
