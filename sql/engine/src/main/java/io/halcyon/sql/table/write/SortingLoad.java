package io.halcyon.sql.table.write;

import io.halcyon.sql.storage.KeyLoad;
import java.util.Arrays;

/// Sorts the keys of a bulk load into long ascending runs. A replica inserts a key into its
/// memtable without a search if the key follows the previous one. That search is otherwise a large
/// part of the cost of an index build.
///
/// Keys that arrive in order are not buffered. Owned by one thread.
final class SortingLoad implements KeyLoad {
  /// A key is sorted as a `long`: this many of its bytes, followed by its position in the buffer.
  private static final int DIGIT_BYTES = 5;

  private static final int PLACE_BITS = 20;
  private static final int PAIRS_MAX = 1 << PLACE_BITS;

  /// The order only affects speed, so keys that are still tied after this many passes stay in
  /// arrival order.
  private static final int PASSES_MAX = 8;

  private final KeyLoad target;
  private final int bytesMax;
  private byte[] last = {};

  // Alternating keys and values. The key and value of pair i begin at starts[2 i] and starts[2 i +
  // 1].
  private byte[] bytes = {};
  private int[] starts = {0};
  private int count;

  /// @param bytesMax the maximum size of a run's keys and values; sorting needs up to the same
  ///   amount again
  SortingLoad(KeyLoad target, int bytesMax) {
    this.target = target;
    this.bytesMax = bytesMax;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    if (count == 0 && Arrays.compareUnsigned(last, key) < 0) {
      last = key;
      target.put(key, value);
      return;
    }
    int at = starts[2 * count];
    int end = at + key.length + value.length;
    if (end > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(end, Math.min(bytesMax, 2 * end)));
    }
    if (2 * count + 2 >= starts.length) {
      starts = Arrays.copyOf(starts, 2 * starts.length + 1);
    }
    System.arraycopy(key, 0, bytes, at, key.length);
    System.arraycopy(value, 0, bytes, at + key.length, value.length);
    starts[2 * count + 1] = at + key.length;
    starts[2 * ++count] = end;
    // Flush before another pair of this size would grow the array beyond the limit.
    if (end + (end - at) > bytesMax || count == PAIRS_MAX) {
      drain();
    }
  }

  private void drain() {
    long[] order = new long[count];
    Arrays.setAll(order, pair -> pair);
    sort(order, 0, count, 0, PASSES_MAX);
    count = 0;
    for (long number : order) {
      int at = 2 * pair(number);
      last = Arrays.copyOfRange(bytes, starts[at], starts[at + 1]);
      target.put(last, Arrays.copyOfRange(bytes, starts[at + 1], starts[at + 2]));
    }
  }

  /// Sorts by the first bytes that differ, and then each group of ties by the following bytes.
  ///
  /// @param known the length of a prefix that all these keys are known to share
  private void sort(long[] order, int from, int to, int known, int passes) {
    if (to - from < 2 || passes == 0) {
      return;
    }
    int depth = common(order, from, to, known);
    for (int i = from; i < to; i++) {
      int pair = pair(order[i]);
      order[i] = digit(pair, depth) << PLACE_BITS | pair;
    }
    Arrays.sort(order, from, to);
    int first = from;
    for (int i = from + 1; i <= to; i++) {
      if (i == to || order[i] >>> PLACE_BITS != order[first] >>> PLACE_BITS) {
        sort(order, first, i, depth + DIGIT_BYTES, passes - 1);
        first = i;
      }
    }
  }

  /// Returns the length of the keys' common prefix, which is at least `known`.
  private int common(long[] order, int from, int to, int known) {
    int first = 2 * pair(order[from]);
    int length = starts[first + 1] - starts[first];
    for (int i = from + 1; i < to && length > known; i++) {
      int at = 2 * pair(order[i]);
      int differs =
          Arrays.mismatch(
              bytes, starts[first], starts[first] + length, bytes, starts[at], starts[at + 1]);
      length = differs < 0 ? length : differs;
    }
    return Math.max(known, length);
  }

  /// Returns the key bytes at a depth as a number, padded with zeros beyond the end of the key.
  private long digit(int pair, int depth) {
    long digit = 0;
    int from = starts[2 * pair] + depth;
    for (int at = from; at < from + DIGIT_BYTES; at++) {
      digit = digit << Byte.SIZE | (at < starts[2 * pair + 1] ? bytes[at] & 0xFF : 0);
    }
    return digit;
  }

  private static int pair(long number) {
    return (int) number & (PAIRS_MAX - 1);
  }

  @Override
  public void finish() {
    drain();
    target.finish();
  }

  @Override
  public void close() {
    target.close();
  }
}
