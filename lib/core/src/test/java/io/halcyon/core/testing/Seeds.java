package io.halcyon.core.testing;

import io.halcyon.core.runtime.Randomness;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// Chooses the seeds of randomized tests. The seeds are the same in every build, so a commit passes
/// or fails reproducibly. `-Dhalcyon.explore=true` draws new seeds, and `-Dhalcyon.seed=N` replays
/// one.
///
/// @param replay the only seed to run, if any
/// @param explore whether to draw new random seeds
public record Seeds(OptionalLong replay, boolean explore) {
  static final String REPLAY_PROPERTY = "halcyon.seed";
  private static final String EXPLORE_PROPERTY = "halcyon.explore";

  /// Returns the configuration from the system properties.
  public static Seeds configured() {
    return parse(System.getProperty(REPLAY_PROPERTY, ""), Boolean.getBoolean(EXPLORE_PROPERTY));
  }

  /// @param replay blank for none
  static Seeds parse(String replay, boolean explore) {
    return new Seeds(
        replay.isBlank() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(replay.strip())),
        explore);
  }

  /// Returns the seeds of a test that runs many times.
  ///
  /// @param always the seeds that run first, unless a seed is replayed
  /// @param count the number of generated seeds that follow
  public LongStream many(LongStream always, int count) {
    if (replay.isPresent()) {
      return replay.stream();
    }
    return LongStream.concat(
        always, (explore ? Randomness.unseeded() : Randomness.seeded(0)).longs(count));
  }

  /// Returns the seed of a test that runs once. A newly drawn seed is printed for replay.
  public long one(long fixed) {
    if (replay.isPresent() || !explore) {
      return replay.orElse(fixed);
    }
    long drawn = Randomness.identity() >>> 16;
    System.out.println("replay with -D" + REPLAY_PROPERTY + "=" + drawn);
    return drawn;
  }
}
