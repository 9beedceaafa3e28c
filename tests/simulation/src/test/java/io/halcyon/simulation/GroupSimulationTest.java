package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GroupSimulationTest {
  private static final int SEEDS = SimulationSeeds.count(100);

  @Test
  void groupsComeAndGoWithoutAViolation() {
    int deleted = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      try {
        deleted += new GroupSimulation(seed, null).run();
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(deleted).isGreaterThan(SEEDS);
  }

  @ParameterizedTest
  @EnumSource
  void everyMutantIsCaught(GroupSimulation.Mutant mutant) {
    assertThat(
            LongStream.range(0, 200)
                .mapToObj(seed ->
                    String.valueOf(catchThrowable(() -> new GroupSimulation(seed, mutant).run())))
                .anyMatch(failure -> failure.contains(mutant.violation)))
        .isTrue();
  }
}
