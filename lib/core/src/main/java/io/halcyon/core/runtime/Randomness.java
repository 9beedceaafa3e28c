package io.halcyon.core.runtime;

import java.security.SecureRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// The only place that creates randomness, so that tests can seed it.
public final class Randomness {
  private static final SecureRandom SECURE = new SecureRandom();
  private static final String ALGORITHM = "L64X128MixRandom";

  /// All of its state: with less, two of many generators would yield the same.
  private static final int SEED_BYTES = 32;

  private Randomness() {}

  /// Returns a generator that yields the same numbers for the same seed; not thread-safe.
  public static RandomGenerator seeded(long seed) {
    return RandomGeneratorFactory.of(ALGORITHM).create(seed);
  }

  /// Returns a generator with an unpredictable seed; not thread-safe. Not for secrets: what it has
  /// yielded tells what it will.
  public static RandomGenerator unseeded() {
    return RandomGeneratorFactory.of(ALGORITHM).create(secret(SEED_BYTES));
  }

  /// Returns bytes that nobody can guess, whatever else he has seen. Thread-safe.
  public static byte[] secret(int bytes) {
    byte[] secret = new byte[bytes];
    SECURE.nextBytes(secret);
    return secret;
  }

  /// Returns 64 unpredictable bits: identities that must never collide.
  public static long identity() {
    return SECURE.nextLong();
  }

  /// Returns true once in so many calls, at random: for samples. Thread-safe.
  public static boolean onceIn(int calls) {
    return ThreadLocalRandom.current().nextInt(calls) == 0;
  }
}
