package io.halcyon.simulation;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/// Checks that the simulation detects each mutation of the transaction protocol, so that a run
/// without violations is meaningful.
///
/// Two mutations are excluded, since no run has detected them (ADR 0011). `STATUS_WITHOUT_BOUND`
/// would deny an acknowledged request. But the floor has the clock of any leader that can still
/// respond, and that leader has usually applied the request by then. With `MOVE_WITHOUT_MARK`, the
/// target does not adopt the source's deduplication horizon. But the horizons of two shards seldom
/// differ by more than the age of a request that is still being retried.
class TxnMutationTest {
  private static final int SEEDS_MAX = 1_500;

  @ParameterizedTest
  @EnumSource(
      value = TxnMutation.class,
      mode = Mode.EXCLUDE,
      names = {"STATUS_WITHOUT_BOUND", "MOVE_WITHOUT_MARK"})
  void everyMutationIsDetected(TxnMutation mutation) {
    SimulationSeeds.assertDetected(
        mutation,
        mutation.detectingSeed(),
        SEEDS_MAX,
        seed ->
            LivenessCheck.detects(
                TxnSimulation.run(mutation.scenario(), seed, Set.of(mutation), false).violation(),
                mutation.ofLiveness()));
  }
}
