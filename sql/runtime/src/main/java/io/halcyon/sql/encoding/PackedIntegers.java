package io.halcyon.sql.encoding;

/// Integers in frame-of-reference encoding: their offsets from the minimum, in as few bits as the
/// largest offset needs. Immutable.
final class PackedIntegers {
  private final long least;
  private final int bits;
  private final int count;
  private final long[] words;

  PackedIntegers(long[] values, int count) {
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (int i = 0; i < count; i++) {
      min = Math.min(min, values[i]);
      max = Math.max(max, values[i]);
    }
    this.least = min;
    this.count = count;
    this.bits = Long.SIZE - Long.numberOfLeadingZeros((max - min) | 1);
    this.words = new long[Math.ceilDiv(count, Long.SIZE / bits)];
    for (int word = 0, i = 0; i < count; word++) {
      for (int shift = 0; shift + bits <= Long.SIZE && i < count; shift += bits) {
        words[word] |= (values[i++] - min) << shift;
      }
    }
  }

  long[] unpack() {
    long[] values = new long[count];
    long mask = -1L >>> (Long.SIZE - bits);
    int i = 0;
    for (long word : words) {
      for (int shift = 0; shift + bits <= Long.SIZE && i < count; shift += bits) {
        values[i++] = least + ((word >>> shift) & mask);
      }
    }
    return values;
  }

  long bytes() {
    return (long) Long.BYTES * words.length;
  }
}
