package io.halcyon.sql.regex;

import java.util.BitSet;

/// The positions at which a part may end, in order of preference. Not thread-safe.
final class Candidates {
  /// The index of the part in a concatenation, or of the iteration in a loop.
  final int index;

  final int from;
  private final BitSet lengths;
  private final Greediness greediness;

  Candidates(int index, int from, BitSet lengths, Greediness greediness) {
    this.index = index;
    this.from = from;
    this.lengths = lengths;
    this.greediness = greediness;
  }

  /// Returns the best position not yet returned; -1 if none is left.
  int next() {
    if (lengths.isEmpty()) {
      return -1;
    }
    int length = greediness == Greediness.SHORTEST ? lengths.nextSetBit(0) : lengths.length() - 1;
    lengths.clear(length);
    return from + length;
  }
}
