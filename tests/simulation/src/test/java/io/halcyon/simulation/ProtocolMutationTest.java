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
      case LEASE_NOT_RECHECKED,
          AGGREGATOR_RELAYS_CLOCK,
          REPLY_COVERS_LATER_TIMESTAMPS,
          GRANT_WITHOUT_CLOCK,
          JOINT_LEASE_OF_ONE_SET,
          JOINT_FLOOR_OF_ONE_SET,
          NO_MIN_HLC ->
          2;
      case ARRIVALS_NOT_NOTED,
          FORGET_FAILED_CONDITION,
          GRANT_TIMED_FROM_REPLY,
          NEVER_DECLARED_DOWN ->
          3;
      case GRANT_WITHOUT_ENTRY, LEASE_FROM_REPLY, RELAY_OF_OWN_CLOCK, NO_JOINT_CONFIGURATION -> 7;
      case SERVE_WHILE_JOINING, UPGRADE_NOT_ACKNOWLEDGED -> 8;
      case GRANT_WITHOUT_CONFIGURATION, GRANTS_NEVER_EXPIRE -> 9;
      case HOLDERS_READ_BEFORE_CLOCK -> 10;
      case GRANT_COUNTS_AFTER_RELEASE, UPGRADE_DROPS_MEMBER_FLOOR -> 15;
      case EFFECT_OF_OTHER_TERM, GRANT_AS_LONG_AS_REQUESTED, RESTART_FORGETS_GRANTS -> 20;
      case CHANGE_NOT_ACKNOWLEDGED, ACKNOWLEDGE_BEFORE_HOLDERS -> 35;
      case GRANT_WITHOUT_MARGIN, RELEASE_OUT_OF_ORDER -> 44;
      case NO_SECOND_ROUND -> 45;
      case NO_INTRODUCTIONS -> 55;
      case READ_PASSES_WRITE_IN_FLIGHT, REPORT_WITHOUT_CONFIGURATION -> 83;
      case UNCONDITIONAL_ACTIVATION -> 86;
      case BOUND_OF_LATER_TERM -> 139;
      case EVALUATED_IN_TERM_OF_PROPOSAL -> 225;
      default -> 1;
    };
  }
}
