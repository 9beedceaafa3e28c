package io.halcyon.node.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PurgeBudgetTest {
  private static final long MILLISECOND = 1_000_000;

  private final List<Long> sleptMillis = new ArrayList<>();
  private long nanos;
  private final PurgeBudget budget =
      new PurgeBudget(
          () -> nanos,
          sleep -> {
            nanos += sleep;
            sleptMillis.add(sleep / MILLISECOND);
          });

  @Test
  void aCompactionWorksForAFifthOfTheTimeInShortSlices() {
    var _ =
        budget.spend(() -> {
          for (int slice = 0; slice < 300; slice++) {
            nanos += MILLISECOND;
            budget.pause();
          }
          return true;
        });

    assertThat(sleptMillis).hasSize(100).containsOnly(12L);
  }

  @Test
  void theNextReplicaWaitsForWorkThatCouldNotPause() {
    var _ = budget.spend(() -> (nanos += 1_000 * MILLISECOND) > 0);

    var _ = budget.spend(() -> true);

    assertThat(sleptMillis).hasSize(20).containsOnly(200L);
  }

  @Test
  void timeWithoutAPurgeIsNotCharged() {
    var _ = budget.spend(() -> true);
    nanos += 60_000 * MILLISECOND;

    var _ = budget.spend(() -> true);
    var _ = budget.spend(() -> true);

    assertThat(sleptMillis).isEmpty();
  }
}
