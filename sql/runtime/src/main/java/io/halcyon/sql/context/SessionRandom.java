package io.halcyon.sql.context;

import io.halcyon.core.runtime.Randomness;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// The source of a session's `random()`. After `setseed` it is xoroshiro128** seeded by SplitMix64
/// (Blackman and Vigna, "Scrambled linear pseudorandom number generators", 2021), which gives the
/// numbers that PostgreSQL 15 gives. Owned by the session's thread.
public final class SessionRandom implements RandomGenerator {
  private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;
  private static final int FRACTION_BITS = 52;

  private final RecordedInputs inputs;
  private final LongSupplier unseeded = Randomness.unseeded()::nextLong;
  private LongSupplier fresh = unseeded;
  private long low;
  private long high;

  public SessionRandom(RecordedInputs inputs) {
    this.inputs = inputs;
  }

  /// Ignores the seed, because hidden keys are made of these numbers and must not repeat.
  @Override
  public long nextLong() {
    return inputs.next(RecordedInputs.Source.RANDOM, unseeded);
  }

  @Override
  public double nextDouble() {
    long bits = inputs.next(RecordedInputs.Source.FRACTION, fresh);
    return Math.scalb((double) (bits >>> (Long.SIZE - FRACTION_BITS)), -FRACTION_BITS);
  }

  /// Restarts the sequence. A replay does not, because it receives the recorded numbers, and later
  /// calls must continue after them.
  ///
  /// @param seed from -1 to 1
  public void seed(double seed) {
    var _ =
        inputs.next(
            RecordedInputs.Source.SEED,
            () -> {
              long start = (long) (seed * (double) ((1L << FRACTION_BITS) - 1));
              low = mixed(start + GOLDEN_GAMMA);
              high = mixed(start + GOLDEN_GAMMA + GOLDEN_GAMMA);
              fresh = this::advance;
              return start;
            });
  }

  /// Returns whether `setseed` has made the numbers repeatable.
  public boolean isSeeded() {
    return !fresh.equals(unseeded);
  }

  /// Undoes `setseed`.
  public void forgetSeed() {
    fresh = unseeded;
  }

  private static long mixed(long state) {
    long bits = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
    return bits ^ (bits >>> 31);
  }

  private long advance() {
    long result = Long.rotateLeft(low * 5, 7) * 9;
    long both = low ^ high;
    low = Long.rotateLeft(low, 24) ^ both ^ (both << 16);
    high = Long.rotateLeft(both, 37);
    return result;
  }
}
