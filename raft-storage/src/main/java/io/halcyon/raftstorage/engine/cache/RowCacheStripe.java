package io.halcyon.raftstorage.engine.cache;

import io.halcyon.core.ring.Tokens;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.VersionSlice;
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
final class RowCacheStripe {
  /// The maximum combined size of a cached key and value.
  static final int ROW_BYTES_MAX = 4096;

  /// The result of {@link #get} for a cache miss.
  static final int MISSING = -1;

  /// The record length of a key that is cached as absent.
  static final int ABSENT = 0;

  private static final int KEY_LENGTH_AT = 4;
  private static final int CAPACITY_AT = 6;
  private static final int RECORD_LENGTH_AT = 8;
  private static final int HEADER = 10;
  private static final int SEGMENT_BYTES = 16 * 1024;

  /// The number of slots in one CPU cache line.
  private static final int WAYS = 8;

  /// The table has one slot per this many bytes of rows.
  private static final int BYTES_PER_SLOT = 64;

  private static final int TAG_BITS = 16;

  /// `position + 1 (48 bits) | tag (16 bits)` of a row, 0 for none.
  private final long[] slots;

  private final byte[][] segments;

  /// The position of the next row. It only grows, and is mapped onto the ring.
  private long head;

  /// A cache key: an owner id and a slice that holds the row's key.
  static final class CacheKey {
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final int owner;
    private final byte[] key;
    private final int offset;
    private final int length;

    /// The lowest bits select the slot, the bits from 32 up select the ring, and the highest bits
    /// are the tag.
    private final long hash;

    CacheKey(int owner, byte[] key, int offset, int length) {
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
  RowCacheStripe(int bytes) {
    if (Integer.bitCount(bytes) != 1 || bytes < 4 * SEGMENT_BYTES) {
      throw new IllegalArgumentException("not a power of two of at least 64 KiB: " + bytes);
    }
    slots = new long[bytes / BYTES_PER_SLOT];
    segments = new byte[bytes / SEGMENT_BYTES][];
  }

  /// Copies as much of a row's record as fits. Returns the record's full length, or {@link
  /// #MISSING}.
  int get(CacheKey cacheKey, byte[] target) {
    int slot = findSlot(cacheKey);
    if (slot < 0) {
      return MISSING;
    }
    long position = position(slots[slot]);
    byte[] segment = segment(position);
    int at = offsetInSegment(position);
    int length = (short) Layout.SHORT.get(segment, at + RECORD_LENGTH_AT);
    System.arraycopy(
        segment, at + HEADER + cacheKey.length, target, 0, Math.min(length, target.length));
    return length;
  }

  /// Inserts or replaces a row. A row that is too large only evicts the previous one.
  ///
  /// @param row null if the key is absent
  void put(CacheKey cacheKey, @Nullable VersionSlice row) {
    int slot = findSlot(cacheKey);
    if (cacheKey.length + (row == null ? 0 : row.length()) > ROW_BYTES_MAX) {
      clearSlot(slot);
      return;
    }
    int length = row == null ? ABSENT : Layout.NEWEST_HEADER + row.length();
    long position = slot < 0 ? 0 : position(slots[slot]);
    if (slot < 0
        || (short) Layout.SHORT.get(segment(position), offsetInSegment(position) + CAPACITY_AT)
            < length) {
      position = append(cacheKey, length);
      slots[slot < 0 ? victim(cacheKey) : slot] = (position + 1) << TAG_BITS | tag(cacheKey);
    }
    byte[] segment = segment(position);
    int at = offsetInSegment(position);
    Layout.SHORT.set(segment, at + RECORD_LENGTH_AT, (short) length);
    if (row != null) {
      row.writeNewest(segment, at + HEADER + cacheKey.length);
    }
  }

  void remove(CacheKey cacheKey) {
    clearSlot(findSlot(cacheKey));
  }

  private void clearSlot(int slot) {
    if (slot >= 0) {
      slots[slot] = 0;
    }
  }

  /// Allocates space for a row at the head of the ring, writes its owner and key, and returns its
  /// position.
  private long append(CacheKey cacheKey, int recordLength) {
    int bytes = HEADER + cacheKey.length + recordLength;
    if (offsetInSegment(head) + bytes > SEGMENT_BYTES) {
      head += SEGMENT_BYTES - offsetInSegment(head);
    }
    int number = (int) (head / SEGMENT_BYTES) & (segments.length - 1);
    byte[] segment = segments[number];
    if (segment == null) {
      segment = new byte[SEGMENT_BYTES];
      segments[number] = segment;
    }
    int at = offsetInSegment(head);
    Layout.INT.set(segment, at, cacheKey.owner);
    Layout.SHORT.set(segment, at + KEY_LENGTH_AT, (short) cacheKey.length);
    Layout.SHORT.set(segment, at + CAPACITY_AT, (short) recordLength);
    System.arraycopy(cacheKey.key, cacheKey.offset, segment, at + HEADER, cacheKey.length);
    long position = head;
    head += bytes;
    return position;
  }

  /// Returns the table slot of a row, or -1.
  private int findSlot(CacheKey cacheKey) {
    int first = firstWay(cacheKey);
    int tag = tag(cacheKey);
    for (int slot = first; slot < first + WAYS; slot++) {
      long known = slots[slot];
      if (known != 0
          && (known & (1 << TAG_BITS) - 1) == tag
          && matches(position(known), cacheKey)) {
        return slot;
      }
    }
    return -1;
  }

  /// Returns whether the row at a position has not been overwritten and has the given owner and
  /// key.
  private boolean matches(long position, CacheKey cacheKey) {
    if (position / SEGMENT_BYTES <= (head - 1) / SEGMENT_BYTES - segments.length) {
      return false;
    }
    byte[] segment = segment(position);
    int at = offsetInSegment(position);
    int start = at + HEADER;
    return (int) Layout.INT.get(segment, at) == cacheKey.owner
        && (short) Layout.SHORT.get(segment, at + KEY_LENGTH_AT) == cacheKey.length
        && Arrays.equals(
            segment,
            start,
            start + cacheKey.length,
            cacheKey.key,
            cacheKey.offset,
            cacheKey.offset + cacheKey.length);
  }

  /// Returns the slot for a new row: a free one, or else that of the oldest row.
  private int victim(CacheKey cacheKey) {
    int victim = firstWay(cacheKey);
    for (int slot = victim + 1; slot % WAYS != 0; slot++) {
      if (slots[slot] < slots[victim]) {
        victim = slot;
      }
    }
    return victim;
  }

  private byte[] segment(long position) {
    return segments[(int) (position / SEGMENT_BYTES) & (segments.length - 1)];
  }

  private int firstWay(CacheKey cacheKey) {
    return (int) cacheKey.hash & (slots.length - WAYS);
  }

  private static long position(long slot) {
    return (slot >>> TAG_BITS) - 1;
  }

  private static int offsetInSegment(long position) {
    return (int) (position % SEGMENT_BYTES);
  }

  private static int tag(CacheKey cacheKey) {
    return (int) (cacheKey.hash >>> (Long.SIZE - TAG_BITS));
  }
}
