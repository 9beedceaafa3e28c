package io.halcyon.simulation;

import io.halcyon.core.testing.Seeds;
import io.halcyon.core.testing.Tier;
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

  /// Returns how many seeds to run, given the number for the full tier.
  static int count(int inFull) {
    return Integer.getInteger("halcyon.simulation.seeds", Tier.configured().scale(inFull));
  }

  /// Returns whether the full set of seeds runs. Assertions that rare events occurred require it.
  static boolean areComplete() {
    return Tier.configured() == Tier.ALL && Seeds.configured().replay().isEmpty();
  }
}
