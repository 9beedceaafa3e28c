package io.halcyon.simulation;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks that the simulation detects each protocol mutation, so that a run without violations is
/// meaningful.
class ProtocolMutationTest {
  private static final int SEEDS_MAX = 600;

  @ParameterizedTest
  @EnumSource(ProtocolMutation.class)
  void everyMutationIsDetected(ProtocolMutation mutation) {
    SimulationSeeds.assertDetected(
        mutation,
        detectingSeed(mutation),
        SEEDS_MAX,
        seed ->
            LivenessCheck.detects(
                Simulation.run(seed, Set.of(mutation), false).violation(), mutation.ofLiveness()));
  }

  private static long detectingSeed(ProtocolMutation mutation) {
    return switch (mutation) {
      case AGGREGATOR_RELAYS_CLOCK,
          REPLY_COVERS_LATER_TIMESTAMPS,
          JOINT_FLOOR_OF_ONE_SET,
          LEASE_FROM_REPLY,
          READ_WITHOUT_BOUND,
          FLOOR_IGNORES_GRANTOR_CLOCK,
          START_BEFORE_REGISTRATION ->
          2;
      case NO_WAIT_AFTER_ELECTION -> 3;
      case JOINT_LEASE_OF_ONE_SET,
          GRANT_TIMED_FROM_REPLY,
          NO_JOINT_CONFIGURATION,
          RELEASE_OUT_OF_ORDER ->
          5;
      case READ_PASSES_WRITE_IN_FLIGHT -> 6;
      case GRANT_WITHOUT_ENTRY, RESTART_FORGETS_GRANTS -> 8;
      case HOLDERS_READ_BEFORE_CLOCK -> 10;
      case NO_MIN_HLC, CHANGE_NOT_ACKNOWLEDGED -> 13;
      case RELAY_OF_OWN_CLOCK -> 14;
      case GRANT_COUNTS_AFTER_RELEASE -> 15;
      case EFFECT_OF_OTHER_TERM -> 16;
      case BOUND_OF_LATER_TERM -> 18;
      case FORGET_FAILED_CONDITION -> 34;
      case EVALUATED_IN_TERM_OF_PROPOSAL -> 75;
      case ACKNOWLEDGE_BEFORE_HOLDERS -> 170;
      case REPORT_WITHOUT_CONFIGURATION -> 208;
      case GRANT_WITHOUT_CONFIGURATION -> 231;
      case UNCONDITIONAL_ACTIVATION -> 362;
      default -> 1;
    };
  }
}
