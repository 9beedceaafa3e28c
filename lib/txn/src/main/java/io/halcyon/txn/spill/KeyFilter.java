package io.halcyon.txn.spill;

import io.halcyon.txn.record.Key;

/// A Bloom filter of two bytes a key. A key's bits are in one word, so a lookup costs one cache
/// miss.
final class KeyFilter {
  private static final int KEYS_PER_WORD = 4;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private final long[] words;

  KeyFilter(int keys) {
    words = new long[keys / KEYS_PER_WORD + 1];
  }

  void add(Key key) {
    words[word(key)] |= bits(key);
  }

  boolean mayContain(Key key) {
    long bits = bits(key);
    return (words[word(key)] & bits) == bits;
  }

  long bytes() {
    return (long) Long.BYTES * words.length;
  }

  private int word(Key key) {
    return (int) ((Integer.toUnsignedLong(key.hashCode()) * words.length) >>> Integer.SIZE);
  }

  private static long bits(Key key) {
    long hash = key.hashCode() * GOLDEN_RATIO;
    long bits = 0;
    for (int shift = 28; shift < Long.SIZE; shift += 6) {
      bits |= 1L << (hash >>> shift);
    }
    return bits;
  }
}
