package io.halcyon.sql.plans;

import io.halcyon.core.runtime.Randomness;
import java.util.random.RandomGenerator;

/// Seeded choices. Owned by one thread.
final class SeededChoices {
  private final RandomGenerator random;

  SeededChoices(long seed) {
    this.random = Randomness.seeded(seed);
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean oneIn(int count) {
    return below(count) == 0;
  }

  String any(String... choices) {
    return choices[below(choices.length)];
  }

  int any(int... choices) {
    return choices[below(choices.length)];
  }
}
