package io.halcyon.core.ring;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/// A set of tokens, stored as disjoint ranges in ascending order. Immutable and thread-safe.
public final class TokenSet {
  public static final TokenSet EMPTY = new TokenSet(new long[0], new long[0]);

  private final long[] firsts;
  private final long[] lasts;

  private TokenSet(long[] firsts, long[] lasts) {
    this.firsts = firsts;
    this.lasts = lasts;
  }

  /// @param firsts first token of each range, strictly ascending as unsigned numbers
  /// @param lasts last token of each range, inclusive
  /// @throws IllegalArgumentException if the ranges overlap or are out of order
  public static TokenSet of(long[] firsts, long[] lasts) {
    if (firsts.length != lasts.length) {
      throw new IllegalArgumentException("a range has a first and a last token");
    }
    for (int i = 0; i < firsts.length; i++) {
      boolean after = i == 0 || Long.compareUnsigned(lasts[i - 1], firsts[i]) < 0;
      if (!after || Long.compareUnsigned(firsts[i], lasts[i]) > 0) {
        throw new IllegalArgumentException("token ranges must ascend, range " + i);
      }
    }
    return new TokenSet(firsts.clone(), lasts.clone());
  }

  /// Returns the tokens of the ring entries whose index satisfies `chosen`.
  static TokenSet ofEntries(Ring ring, IntPredicate chosen) {
    List<long[]> ranges = new ArrayList<>();
    int last = ring.size() - 1;
    long first = ring.token(0);
    // The ring wraps around: tokens before the first entry belong to the last entry.
    if (first != 0 && chosen.test(last)) {
      ranges.add(new long[] {0, first - 1});
    }
    for (int i = 0; i <= last; i++) {
      if (chosen.test(i)) {
        ranges.add(new long[] {ring.token(i), ring.lastToken(i)});
      }
    }
    return of(ranges);
  }

  private static TokenSet of(List<long[]> ranges) {
    return new TokenSet(
        ranges.stream().mapToLong(range -> range[0]).toArray(),
        ranges.stream().mapToLong(range -> range[1]).toArray());
  }

  /// Returns the tokens that are in both.
  public TokenSet intersection(TokenSet other) {
    List<long[]> ranges = new ArrayList<>();
    for (int i = 0, j = 0; i < size() && j < other.size(); ) {
      boolean endsFirst = Long.compareUnsigned(lasts[i], other.lasts[j]) < 0;
      long first =
          Long.compareUnsigned(firsts[i], other.firsts[j]) < 0 ? other.firsts[j] : firsts[i];
      long last = endsFirst ? lasts[i++] : other.lasts[j++];
      if (Long.compareUnsigned(first, last) <= 0) {
        ranges.add(new long[] {first, last});
      }
    }
    return of(ranges);
  }

  public boolean contains(long token) {
    int low = 0;
    int high = firsts.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (Long.compareUnsigned(firsts[middle], token) <= 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high >= 0 && Long.compareUnsigned(token, lasts[high]) <= 0;
  }

  public boolean isEmpty() {
    return firsts.length == 0;
  }

  /// Returns the number of ranges.
  public int size() {
    return firsts.length;
  }

  /// Returns the first token of a range.
  public long first(int range) {
    return firsts[range];
  }

  /// Returns the last token of a range, inclusive.
  public long last(int range) {
    return lasts[range];
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TokenSet set
        && Arrays.equals(firsts, set.firsts)
        && Arrays.equals(lasts, set.lasts);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(firsts) + Arrays.hashCode(lasts);
  }

  @Override
  public String toString() {
    return "TokenSet[" + firsts.length + " ranges]";
  }

  /// Returns the tokens that are not in `other`.
  public TokenSet minus(TokenSet other) {
    return intersection(other.complement());
  }

  /// Returns the tokens that are in either.
  public TokenSet union(TokenSet other) {
    return complement().minus(other).complement();
  }

  private TokenSet complement() {
    List<long[]> gaps = new ArrayList<>();
    long next = 0;
    for (int i = 0; i < size(); i++) {
      if (firsts[i] != next) {
        gaps.add(new long[] {next, firsts[i] - 1});
      }
      next = lasts[i] + 1;
    }
    if (isEmpty() || next != 0) {
      gaps.add(new long[] {next, -1L});
    }
    return of(gaps);
  }

  /// Returns the approximate fraction of all tokens in this set, from 0 to 1.
  public double fraction() {
    double sum = 0;
    for (int i = 0; i < size(); i++) {
      sum += ((lasts[i] - firsts[i]) >>> 1) * 0x1p-63;
    }
    return sum;
  }

  /// Returns the stored form: `count (4) | (first (8) | last (8))*`.
  public byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES * size()).putInt(size());
    for (int i = 0; i < size(); i++) {
      bytes.putLong(firsts[i]).putLong(lasts[i]);
    }
    return bytes.array();
  }

  /// Reads what {@link #encode} wrote, and advances the buffer past it.
  public static TokenSet decode(ByteBuffer bytes) {
    List<long[]> ranges = new ArrayList<>();
    for (int left = bytes.getInt(); left > 0; left--) {
      ranges.add(new long[] {bytes.getLong(), bytes.getLong()});
    }
    return of(ranges);
  }
}
