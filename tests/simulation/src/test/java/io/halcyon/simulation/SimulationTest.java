package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import org.junit.jupiter.api.Test;

/// Runs the single-key simulation. `-Dhalcyon.simulation.seeds=N` runs N generated seeds besides
/// the listed ones. `-Dhalcyon.seed=S` runs only seed S and prints its trace if it fails.
class SimulationTest {
  private static final int FIXED = 100;
  private static final int GENERATED = 50;

  /// Regression seeds. They cover a lost response to a registration, and a down declaration that
  /// was proposed in a later term than the one in which it was decided.
  private static final long[] REGRESSIONS = {7, 17, 104, 113, 229, 683, 1382, 2296};

  @Test
  void theRulesHoldUnderFaults() {
    int operations = 0;
    for (long seed : seeds()) {
      Simulation.Result result = Simulation.run(seed);
      assertThat(result.violation())
          .as(() -> "seed " + seed + " (replay with -Dhalcyon.seed=" + seed + ")\n" + tail(seed))
          .isEmpty();
      operations += result.operations();
    }
    assertThat(operations).as("operations finished").isPositive();
  }

  @Test
  void theRulesHoldWithAnAggregatedFloor() {
    for (long seed : seeds()) {
      assertThat(Simulation.run(seed, FloorMode.AGGREGATED).violation())
          .as("replay with -Dhalcyon.seed=" + seed)
          .isEmpty();
    }
  }

  @Test
  void theRegressionSeedsPassUnderEveryFloor() {
    for (FloorMode mode : FloorMode.values()) {
      for (long seed : REGRESSIONS) {
        assertThat(Simulation.run(seed, mode).violation()).as(mode + " " + seed).isEmpty();
      }
    }
  }

  @Test
  void theSameSeedGivesTheSameTraceByteForByte() {
    EnumSet<ProtocolMutation> none = EnumSet.noneOf(ProtocolMutation.class);
    for (long seed = 1; seed <= 5; seed++) {
      String trace = Simulation.run(seed, none, true).trace();
      assertThat(trace).isNotEmpty().isEqualTo(Simulation.run(seed, none, true).trace());
    }
    assertThat(Simulation.run(1, none, true).trace())
        .isNotEqualTo(Simulation.run(2, none, true).trace());
  }

  @Test
  void tracingDoesNotChangeTheRun() {
    Simulation.Result silent = Simulation.run(3);
    Simulation.Result traced = Simulation.run(3, EnumSet.noneOf(ProtocolMutation.class), true);
    assertThat(traced.events()).isEqualTo(silent.events());
    assertThat(traced.operations()).isEqualTo(silent.operations());
  }

  private static long[] seeds() {
    return SimulationSeeds.of(REGRESSIONS, FIXED, GENERATED);
  }

  private static String tail(long seed) {
    String trace = Simulation.run(seed, EnumSet.noneOf(ProtocolMutation.class), true).trace();
    return trace.substring(Math.max(0, trace.length() - 4_000));
  }
}
