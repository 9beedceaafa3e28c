package io.halcyon.sql.value;

import org.jspecify.annotations.Nullable;

/// Null bitmaps: a row is NULL if bit `row % 64` of word `row / 64` is set. A null array means that
/// no row is NULL.
public final class Nulls {
  private Nulls() {}

  public static long[] none(int rows) {
    return new long[(rows + 63) >>> 6];
  }

  public static boolean isNull(long @Nullable [] nulls, int row) {
    return nulls != null && (nulls[row >>> 6] & (1L << row)) != 0;
  }

  public static void set(long[] nulls, int row) {
    nulls[row >>> 6] |= 1L << row;
  }

  /// Sets the rows from `from`, inclusive, to `to`, exclusive.
  static void set(long[] nulls, int from, int to) {
    for (int row = from; row < to; ) {
      int count = Math.min(to - row, 64 - (row & 63));
      nulls[row >>> 6] |= (-1L >>> (64 - count)) << row;
      row += count;
    }
  }

  /// Returns whether the first rows are all NULL.
  static boolean areAll(long @Nullable [] nulls, int rows) {
    if (nulls == null) {
      return false;
    }
    for (int word = 0; word < rows >>> 6; word++) {
      if (nulls[word] != -1) {
        return false;
      }
    }
    return (rows & 63) == 0 || (~nulls[rows >>> 6] & ((1L << rows) - 1)) == 0;
  }

  /// Returns the rows that are NULL in either.
  public static long @Nullable [] either(long @Nullable [] left, long @Nullable [] right) {
    if (left == null) {
      return right;
    }
    if (right == null) {
      return left;
    }
    // a constant's bitmap may be longer than the batch's
    long[] both = new long[Math.min(left.length, right.length)];
    for (int word = 0; word < both.length; word++) {
      both[word] = left[word] | right[word];
    }
    return both;
  }

  /// Returns the bitmap of the given rows, in their order.
  static long @Nullable [] select(long @Nullable [] nulls, int[] rows, int count) {
    if (nulls == null) {
      return null;
    }
    long[] selected = none(count);
    for (int i = 0; i < count; i++) {
      if (isNull(nulls, rows[i])) {
        set(selected, i);
      }
    }
    return selected;
  }
}
