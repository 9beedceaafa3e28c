package io.halcyon.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CheckpointThrottleTest {
  private static final ShardId SHARD = new ShardId(1);
  private final FakeClock clock = new FakeClock();
  private final CheckpointThrottle throttle =
      new CheckpointThrottle(
          new PlacementConfig(Duration.ZERO, 1, true, Duration.ZERO, 100, 1_000), clock);

  private static ClusterState moving(NodeRecord.Liveness giver) {
    return ClusterState.newBuilder()
        .addNodes(NodeRecord.newBuilder().setId(1).setLiveness(giver))
        .addShards(
            ShardRecord.newBuilder()
                .setId(SHARD.value())
                .addReplicas(ReplicaRecord.newBuilder().setNode(1))
                .setMove(ReplicaMove.newBuilder().setFrom(1).setTo(2)))
        .build();
  }

  private Duration fetch(NodeRecord.Liveness giver) {
    return throttle.delayFor(moving(giver), SHARD, 100);
  }

  private Optional<CheckpointThrottle.Permit> turn(NodeRecord.Liveness giver)
      throws InterruptedException {
    return throttle.acquire(moving(giver), SHARD, Duration.ZERO);
  }

  @Test
  void movesTakeTurnsAndARepairDoesNot() throws InterruptedException {
    try (var _ = turn(NodeRecord.Liveness.ACTIVE).orElseThrow()) {
      assertThat(turn(NodeRecord.Liveness.ACTIVE)).isEmpty();
      turn(NodeRecord.Liveness.DOWN).orElseThrow().close();
      assertThat(turn(NodeRecord.Liveness.ACTIVE)).isEmpty();
    }

    assertThat(turn(NodeRecord.Liveness.ACTIVE)).isPresent();
  }

  @Test
  void aRepairHasALimitOfItsOwnAndDoesNotWaitForMoves() {
    assertThat(fetch(NodeRecord.Liveness.ACTIVE)).isZero();
    assertThat(fetch(NodeRecord.Liveness.ACTIVE)).hasSeconds(1);
    assertThat(fetch(NodeRecord.Liveness.DOWN)).isZero();
    assertThat(fetch(NodeRecord.Liveness.DOWN)).hasMillis(100);
  }

  @Test
  void idleTimeIsNotSavedUp() {
    clock.advance(Duration.ofHours(1));
    assertThat(fetch(NodeRecord.Liveness.ACTIVE)).isZero();
    assertThat(fetch(NodeRecord.Liveness.ACTIVE)).hasSeconds(1);
  }
}
