package io.halcyon.sql.table.write;

import java.util.Arrays;

/// Collects entries in one array, and sorts them by key. Owned by one thread.
final class EntryBuffer {

  // A key is sorted as a `long`: `5 of its bytes | how many of those it has (3 bits) | the entry's
  // number (20 bits)`.
  private static final int DIGIT_BYTES = 5;
  private static final int LENGTH_BITS = 3;
  private static final int NUMBER_BITS = 20;

  static final int ENTRIES_MAX = 1 << NUMBER_BITS;

  /// The memory for an entry beside its bytes: two offsets and the `long` that is sorted.
  static final int OVERHEAD_BYTES = 16;

  private final int bytesExpected;

  // Alternating keys and values. Those of entry i begin at starts[2 i] and starts[2 i + 1].
  private byte[] bytes = {};
  private int[] starts = {0};
  private int count;

  /// @param bytesExpected the array grows beyond this size only as far as an entry needs
  EntryBuffer(int bytesExpected) {
    this.bytesExpected = bytesExpected;
  }

  int count() {
    return count;
  }

  /// Returns the size of the keys and values.
  int bytes() {
    return starts[2 * count];
  }

  /// The buffer must have fewer than {@link #ENTRIES_MAX} entries.
  void add(byte[] key, byte[] value) {
    int at = bytes();
    int end = at + key.length + value.length;
    if (end > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(end, Math.min(bytesExpected, 2 * end)));
    }
    if (2 * count + 2 >= starts.length) {
      starts = Arrays.copyOf(starts, 2 * starts.length + 1);
    }
    System.arraycopy(key, 0, bytes, at, key.length);
    System.arraycopy(value, 0, bytes, at + key.length, value.length);
    starts[2 * count + 1] = at + key.length;
    starts[2 * ++count] = end;
  }

  /// Removes the entries, and keeps the arrays.
  void clear() {
    count = 0;
  }

  /// Returns the entries in key order. The cursor is valid until the buffer changes.
  EntryCursor sorted() {
    long[] order = new long[count];
    Arrays.setAll(order, entry -> entry);
    sort(order, 0, count, 0);
    return new EntryCursor() {
      private int position;
      private int at;
      private byte[] key = {};

      @Override
      public boolean next() {
        if (position == order.length) {
          return false;
        }
        at = 2 * number(order[position++]);
        key = Arrays.copyOfRange(bytes, starts[at], starts[at + 1]);
        return true;
      }

      @Override
      public byte[] key() {
        return key;
      }

      @Override
      public byte[] value() {
        return Arrays.copyOfRange(bytes, starts[at + 1], starts[at + 2]);
      }
    };
  }

  /// Sorts by the first bytes that differ, and then each group of ties by the following bytes.
  ///
  /// @param known the length of a prefix that all these keys are known to share
  private void sort(long[] order, int from, int to, int known) {
    if (to - from < 2) {
      return;
    }
    int depth = commonLength(order, from, to, known);
    for (int i = from; i < to; i++) {
      int entry = number(order[i]);
      order[i] = digit(entry, depth) << NUMBER_BITS | entry;
    }
    Arrays.sort(order, from, to);
    int first = from;
    for (int i = from + 1; i <= to; i++) {
      long digit = order[first] >>> NUMBER_BITS;
      if (i == to || order[i] >>> NUMBER_BITS != digit) {
        // Tied keys that end within the digit are equal.
        if ((digit & ((1 << LENGTH_BITS) - 1)) == DIGIT_BYTES) {
          sort(order, first, i, depth + DIGIT_BYTES);
        }
        first = i;
      }
    }
  }

  /// Returns the length of the keys' common prefix, which is at least `known`.
  private int commonLength(long[] order, int from, int to, int known) {
    int first = 2 * number(order[from]);
    int start = starts[first] + known;
    int length = starts[first + 1] - start;
    for (int i = from + 1; i < to && length > 0; i++) {
      int at = 2 * number(order[i]);
      int differs =
          Arrays.mismatch(bytes, start, start + length, bytes, starts[at] + known, starts[at + 1]);
      length = differs < 0 ? length : differs;
    }
    return known + length;
  }

  /// Returns the key bytes at a depth, padded with zeros, followed by their count.
  private long digit(int entry, int depth) {
    int from = starts[2 * entry] + depth;
    int length = Math.min(DIGIT_BYTES, starts[2 * entry + 1] - from);
    long digit = 0;
    for (int i = 0; i < DIGIT_BYTES; i++) {
      digit = digit << Byte.SIZE | (i < length ? bytes[from + i] & 0xFF : 0);
    }
    return digit << LENGTH_BITS | length;
  }

  private static int number(long sorted) {
    return (int) sorted & (ENTRIES_MAX - 1);
  }
}
