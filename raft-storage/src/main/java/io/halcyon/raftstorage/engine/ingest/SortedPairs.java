package io.halcyon.raftstorage.engine.ingest;

import io.halcyon.core.wire.PairReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// The key-value pairs of a load in key order. For duplicate keys, the last pair wins. Immutable.
public final class SortedPairs {
  /// The location of a pair in the buffer. Its value follows its key.
  record Pair(int keyOffset, int keyLength, int valueLength) {
    int valueOffset() {
      return keyOffset + keyLength;
    }
  }

  private final byte[] buffer;
  private final List<Pair> pairs = new ArrayList<>();

  /// @param buffer at least one pair, in the layout of `PairWriter`
  public SortedPairs(byte[] buffer) {
    this.buffer = buffer;
    boolean ascending = true;
    for (PairReader reader = new PairReader(buffer); reader.next(); ) {
      Pair pair = new Pair(reader.keyOffset(), reader.keyLength(), reader.valueLength());
      ascending = ascending && (pairs.isEmpty() || compare(pairs.getLast(), pair) < 0);
      pairs.add(pair);
    }
    if (!ascending) {
      sort();
    }
  }

  private void sort() {
    pairs.sort(this::compare);
    int kept = 0;
    for (int i = 0; i < pairs.size(); i++) {
      if (i + 1 == pairs.size() || compare(pairs.get(i), pairs.get(i + 1)) != 0) {
        pairs.set(kept++, pairs.get(i));
      }
    }
    pairs.subList(kept, pairs.size()).clear();
  }

  private int compare(Pair a, Pair b) {
    return Arrays.compareUnsigned(
        buffer, a.keyOffset, a.valueOffset(), buffer, b.keyOffset, b.valueOffset());
  }

  byte[] buffer() {
    return buffer;
  }

  List<Pair> pairs() {
    return Collections.unmodifiableList(pairs);
  }

  byte[] first() {
    return key(pairs.getFirst());
  }

  byte[] last() {
    return key(pairs.getLast());
  }

  byte[] key(Pair pair) {
    return Arrays.copyOfRange(buffer, pair.keyOffset, pair.valueOffset());
  }
}
