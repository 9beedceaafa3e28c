package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Seeds;
import io.halcyon.core.testing.Tier;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/// Chooses the seeds of a simulation: its regression seeds, and as many others as the {@link Tier}
/// runs. `-Dhalcyon.simulation.seeds=N` sets the number of generated seeds in any tier.
final class SimulationSeeds {
  private SimulationSeeds() {}

  /// Returns the regression seeds, then the seeds from 1 below `fixed`, then generated ones.
  static long[] of(long[] regressions, int fixed, int generated) {
    LongStream known =
        LongStream.concat(
            LongStream.of(regressions), LongStream.range(1, Tier.configured().scale(fixed)));
    return Seeds.configured().many(known, count(generated)).toArray();
  }

  /// Returns how many seeds to run, given the number for the release tier.
  static int count(int inFull) {
    return Integer.getInteger("halcyon.simulation.seeds", Tier.configured().scale(inFull));
  }

  /// Returns whether the run must reach the rare events, which takes more seeds than the quick
  /// tiers have time for.
  static boolean requireCoverage() {
    return Tier.configured().compareTo(Tier.ALL) >= 0 && Seeds.configured().replay().isEmpty();
  }

  /// Asserts that a seed detects a mutant. Other seeds run only if a change to the simulation has
  /// made the known one miss, and the test then prints its replacement.
  static void assertDetected(Enum<?> mutant, long known, int seedsMax, LongPredicate detects) {
    if (!detects.test(known)) {
      OptionalLong found = LongStream.rangeClosed(1, seedsMax).filter(detects).findFirst();
      assertThat(found).as("a seed that detects %s", mutant).isPresent();
      System.out.printf("%s is now detected by seed %d%n", mutant, found.orElseThrow());
    }
  }
}
