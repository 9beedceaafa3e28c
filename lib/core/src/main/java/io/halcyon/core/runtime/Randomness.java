package io.halcyon.core.runtime;

import java.security.SecureRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// The only place that creates randomness, so that tests can seed it.
public final class Randomness {
  private static final SecureRandom SECURE = new SecureRandom();
  private static final String ALGORITHM = "L64X128MixRandom";

  /// Seeds the generator's whole state. With fewer bytes, two of many generators could yield the
  /// same sequence.
  private static final int SEED_BYTES = 32;

  private Randomness() {}

  /// Returns a generator that yields the same numbers for the same seed; not thread-safe.
  public static RandomGenerator seeded(long seed) {
    return RandomGeneratorFactory.of(ALGORITHM).create(seed);
  }

  /// Returns a generator with an unpredictable seed; not thread-safe. It is not for secrets,
  /// because its past output predicts its future output.
  public static RandomGenerator unseeded() {
    return RandomGeneratorFactory.of(ALGORITHM).create(secret(SEED_BYTES));
  }

  /// Returns cryptographically secure random bytes. Thread-safe.
  public static byte[] secret(int bytes) {
    byte[] secret = new byte[bytes];
    SECURE.nextBytes(secret);
    return secret;
  }

  /// Returns 64 unpredictable bits, for identifiers that must not collide.
  public static long identity() {
    return SECURE.nextLong();
  }

  /// Returns a number from 0 up to but excluding `bound`, for jitter and load spreading.
  /// Thread-safe.
  public static long below(long bound) {
    return ThreadLocalRandom.current().nextLong(bound);
  }

  /// Returns true with probability `1 / calls`, for sampling. Thread-safe.
  public static boolean onceIn(int calls) {
    return ThreadLocalRandom.current().nextInt(calls) == 0;
  }
}
