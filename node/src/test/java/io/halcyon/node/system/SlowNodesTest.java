package io.halcyon.node.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowNodesTest {
  private static final long STEP = Duration.ofMillis(500).toNanos();

  private SlowNodes nodes = new SlowNodes(Duration.ofMillis(2_500));
  private ClusterState state = ClusterState.getDefaultInstance();
  private long now = Long.MIN_VALUE / 2;

  SlowNodesTest() {
    ClusterState.Builder three = ClusterState.newBuilder();
    for (int id = 1; id <= 3; id++) {
      three.addNodes(NodeRecord.newBuilder().setId(id).setLiveness(NodeRecord.Liveness.ACTIVE));
    }
    state = three.build();
  }

  /// Each node tells its figures every half second.
  private void pass(Duration time, List<Integer> syncMicros, List<Integer> peerMicros) {
    for (long end = now + time.toNanos(); now < end; now += STEP) {
      for (int i = 0; i < syncMicros.size(); i++) {
        nodes.recordReport(
            RenewLeaseRequest.newBuilder()
                .setNodeId(i + 1)
                .setLogSyncMicros(syncMicros.get(i))
                .setPeerMicros(peerMicros.get(i))
                .build(),
            now);
      }
      state = nodes.judged(state, now);
    }
  }

  private List<Long> slow() {
    return state.getNodesList().stream()
        .filter(node -> !node.getSlow().isEmpty())
        .map(NodeRecord::getId)
        .toList();
  }

  private static final List<Integer> WELL = List.of(400, 500, 600);

  @Test
  void aSlowDiskIsNoticedWithinThreeSecondsAndTrustedAgainAfterHalfAMinute() {
    pass(Duration.ofSeconds(5), WELL, WELL);
    pass(Duration.ofSeconds(2), List.of(400, 50_500, 600), WELL);
    assertThat(slow()).isEmpty();
    pass(Duration.ofSeconds(1), List.of(400, 50_500, 600), WELL);
    assertThat(slow()).containsExactly(2L);
    assertThat(state.getNodes(1).getSlow())
        .isEqualTo("forcing its log to disk takes 50.5 ms, elsewhere 0.4 ms");

    pass(Duration.ofSeconds(29), WELL, WELL);
    assertThat(slow()).containsExactly(2L);
    pass(Duration.ofSeconds(2), WELL, WELL);
    assertThat(slow()).isEmpty();
  }

  @Test
  void aSlowNetworkIsNoticed() {
    pass(Duration.ofSeconds(3), WELL, List.of(52_000, 600, 700));
    assertThat(slow()).containsExactly(1L);
  }

  @Test
  void whatIsSlowForAllIsNobodysFault() {
    pass(Duration.ofSeconds(10), List.of(90_000, 50_000, 40_000), List.of(90_000, 50_000, 40_000));
    assertThat(slow()).isEmpty();
  }

  @Test
  void aMajorityIsNeverMarked() {
    pass(Duration.ofSeconds(10), List.of(400, 50_000, 600), WELL);
    pass(Duration.ofSeconds(10), List.of(400, 50_000, 600), List.of(600, 700, 90_000));
    assertThat(slow()).containsExactly(2L);
  }

  @Test
  void aMarkDoesNotOutlastItsMeasurementInAnIdleCluster() {
    pass(Duration.ofSeconds(5), List.of(400, 50_000, 600), WELL);
    pass(Duration.ofSeconds(55), List.of(0, 0, 0), WELL);
    assertThat(slow()).containsExactly(2L);

    pass(Duration.ofSeconds(10), List.of(0, 0, 0), WELL);
    assertThat(slow()).isEmpty();
  }

  @Test
  void aMarkEndsAfterTheDetectionIsTurnedOff() {
    pass(Duration.ofSeconds(5), List.of(400, 50_000, 600), WELL);
    nodes = new SlowNodes(Duration.ZERO);

    pass(Duration.ofSeconds(31), List.of(400, 50_000, 600), WELL);

    assertThat(slow()).isEmpty();
  }
}
