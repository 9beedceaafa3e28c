package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Seeds;
import io.halcyon.simulation.ClockSimulation.Mutant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ClockSimulationTest {
  private static final int SEEDS = SimulationSeeds.count(50);

  @Test
  void wrongClocksAreNotFollowedAndLastingStepsAre() {
    for (long seed : Seeds.configured().many(LongStream.empty(), SEEDS).toArray()) {
      assertThat(ClockSimulation.run(seed, Mutant.NONE)).as("seed " + seed).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource(value = Mutant.class, mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void everyRuleIsNeeded(Mutant mutant) {
    assertThat(
            LongStream.rangeClosed(1, 100)
                .anyMatch(seed -> ClockSimulation.run(seed, mutant).isPresent()))
        .isTrue();
  }
}
