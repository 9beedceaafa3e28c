package io.halcyon.core.testing;

import io.halcyon.core.runtime.Randomness;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// Chooses the seeds of randomized tests. They are the same in every build, so that a commit passes
/// or fails alike for everybody. `-Dhalcyon.explore=true` draws new ones, and `-Dhalcyon.seed=N`
/// replays one.
///
/// @param replay the one seed to run, if any
/// @param explore whether seeds are drawn anew
public record Seeds(OptionalLong replay, boolean explore) {
  static final String REPLAY_PROPERTY = "halcyon.seed";
  private static final String EXPLORE_PROPERTY = "halcyon.explore";

  /// Returns what the system properties ask for.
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
  /// @param always come first, unless a seed is replayed
  /// @param count how many generated ones follow
  public LongStream many(LongStream always, int count) {
    if (replay.isPresent()) {
      return replay.stream();
    }
    return LongStream.concat(
        always, (explore ? Randomness.unseeded() : Randomness.seeded(0)).longs(count));
  }

  /// Returns the seed of a test that runs once. A new one is printed, for replay.
  public long one(long fixed) {
    if (replay.isPresent() || !explore) {
      return replay.orElse(fixed);
    }
    long drawn = Randomness.identity() >>> 16;
    System.out.println("replay with -D" + REPLAY_PROPERTY + "=" + drawn);
    return drawn;
  }
}
