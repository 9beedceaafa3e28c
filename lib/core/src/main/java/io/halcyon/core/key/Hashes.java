package io.halcyon.core.key;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Hash codes for in-memory hash tables keyed by user data. They are never stored or sent.
///
/// Java's hash codes of arrays, lists and buffers are polynomials in 31. They collide heavily on
/// the consecutive keys of a table and on pairs of small numbers.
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

  /// Returns a 64-bit hash, for hash tables that store only the hash.
  public static long wide(byte[] bytes) {
    return XXH3.hashBytesToLong(bytes);
  }

  /// Multiplicative hashing: Knuth, The Art of Computer Programming, volume 3, 6.4.
  public static int of(long number) {
    return Long.hashCode(number * GOLDEN_RATIO);
  }

  /// Returns a hash that is equal for arrays with equal elements.
  public static int of(@Nullable Object[] values) {
    long hash = 0;
    for (Object value : values) {
      hash = next(hash, Objects.hashCode(value));
    }
    return Long.hashCode(hash);
  }

  /// Returns the hash of a sequence after one more element. That of the empty sequence is 0.
  public static long next(long hash, int element) {
    return (hash + element + 1) * GOLDEN_RATIO;
  }
}
