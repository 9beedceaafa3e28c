package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.simulation.IngestionSimulation.Mutant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IngestionSimulationTest {
  @SeededTest(runs = 30)
  void replicasConvergeAndDeleteTheirFiles(long seed) {
    assertThat(new IngestionSimulation(seed, Mutant.NONE).run()).as("committed loads").isPositive();
  }

  @ParameterizedTest
  @CsvSource({
    "FOLLOWER_APPENDS_WITHOUT_FILE, a file is missing",
    "LEADER_APPENDS_WITHOUT_FILE, a file is missing",
    "FILE_NOT_SYNCED, a file is missing",
    "RESTART_FORGETS_CLAIMS, a file is missing",
    "FILE_DELETED_ONCE_APPLIED, a file is missing at the leader",
    "LINKED_OVER_MEMTABLE, diverged",
    "STAGED_TIMESTAMP_CLOSED, below a closed timestamp",
    "HELD_ACROSS_OWNERSHIP, keys that the shard gave up",
    "FILE_NOT_RESENT, a replica is stuck"
  })
  void everyRuleIsNeeded(Mutant mutant, String violation) {
    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < 50; seed++) {
                var _ = new IngestionSimulation(seed, mutant).run();
              }
            })
        .hasMessageContaining(violation);
  }
}
