package io.halcyon.core.key;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Hash codes for tables in memory whose keys are users' data; never stored or sent.
///
/// Java's own, of arrays, lists and buffers, are polynomials in 31. Of a million consecutive keys
/// of a table they make 22,000 different codes, and of the pairs of two small numbers hardly more.
public final class Hashes {
  private static final Hasher64 XXH3 = Hashing.xxh3_64();
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private Hashes() {}

  public static int of(byte[] bytes) {
    return of(bytes, 0, bytes.length);
  }

  public static int of(byte[] bytes, int offset, int length) {
    return XXH3.hashBytesToInt(bytes, offset, length);
  }

  /// Returns 64 bits, for tables that keep only the hash.
  public static long wide(byte[] bytes) {
    return XXH3.hashBytesToLong(bytes);
  }

  /// Multiplicative hashing: Knuth, The Art of Computer Programming, volume 3, 6.4.
  public static int of(long number) {
    return Long.hashCode(number * GOLDEN_RATIO);
  }

  /// Returns the same for arrays whose elements are equal.
  public static int of(@Nullable Object[] values) {
    long hash = 0;
    for (Object value : values) {
      hash = (hash + Objects.hashCode(value) + 1) * GOLDEN_RATIO;
    }
    return Long.hashCode(hash);
  }
}
