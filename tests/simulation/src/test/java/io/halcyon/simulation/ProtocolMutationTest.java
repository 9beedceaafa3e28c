package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The simulation notices each clause that is left out, so its silence means something.
class ProtocolMutationTest {
  private static final int SEEDS_MAX = 600;

  /// Seeds that noticed the rarer ones when last looked at: tried first, to save time.
  private static final long[] TELLING = {
    1, 2, 4, 7, 9, 20, 35, 44, 45, 83, 50, 3, 8, 15, 55, 84, 86, 139, 225
  };

  @ParameterizedTest
  @EnumSource(ProtocolMutation.class)
  void everyClauseIsThereForAReason(ProtocolMutation mutation) {
    Set<ProtocolMutation> mutations = EnumSet.of(mutation);
    boolean caught =
        LongStream.concat(LongStream.of(TELLING), LongStream.rangeClosed(1, SEEDS_MAX))
            .anyMatch(seed -> Simulation.run(seed, mutations, false).violation().isPresent());
    assertThat(caught).as(mutation + " is caught").isTrue();
  }
}
