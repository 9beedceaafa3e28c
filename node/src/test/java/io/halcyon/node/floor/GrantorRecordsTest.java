package io.halcyon.node.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.version.FirstVersion;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.txn.floor.GrantorChange;
import io.halcyon.txn.floor.Grantors;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrantorRecordsTest {
  private final GrantorChange change = new GrantorChange();

  @Test
  void thereAreNoGrantorsBelowTheirClusterVersion() {
    ClusterState old =
        state(1, 2, 3).toBuilder().setLevel(FirstVersion.FAULT_ISOLATION - 1).build();
    assertThat(GrantorRecords.reset(old).hasGrantors()).isFalse();
    assertThat(advance(old, 1, 2, 3)).isEqualTo(old);
  }

  @Test
  void theUpgradeWaitsForEveryMember() {
    ClusterState joint = advance(state(1, 2, 3), 1, 2, 3, 4);
    nodes(1, 2, 3).forEach(node -> change.acknowledged(node, 1));
    assertThat(grantors(advance(joint, 1, 2, 3, 4)))
        .isEqualTo(new Grantors(1, nodes(), nodes(1, 2, 3), 0));
    change.acknowledged(new NodeId(4), 1);
    assertThat(grantors(advance(joint, 1, 2, 3, 4)))
        .isEqualTo(new Grantors(2, nodes(1, 2, 3), nodes(), 77));
  }

  @Test
  void theOnlyGrantorIsReplacedBeforeItsReplicaGoes() {
    var moving = state(1, 2).toBuilder().setGrantors(GrantorRecords.reset(state(1)).getGrantors());
    moving.getShardsBuilder(0).getMoveBuilder().setFrom(1).setTo(2);
    assertThat(advance(moving.build(), 1))
        .as("while the new one is down")
        .isEqualTo(moving.build());
    ClusterState joint = advance(moving.build(), 1, 2);
    assertThat(GrantorRecords.settled(advance(joint, 1, 2))).isFalse();
    change.acknowledged(new NodeId(1), 2);
    ClusterState done = advance(joint, 1, 2);
    assertThat(GrantorRecords.settled(done)).isTrue();
    assertThat(grantors(done).all()).isEqualTo(nodes(2));
  }

  private ClusterState advance(ClusterState state, long... members) {
    return GrantorRecords.advance(state, nodes(members), change, () -> 77);
  }

  private static Grantors grantors(ClusterState state) {
    return GrantorRecords.parse(state.getGrantors());
  }

  private static List<NodeId> nodes(long... ids) {
    return Arrays.stream(ids).mapToObj(NodeId::new).toList();
  }

  private static ClusterState state(long... hosts) {
    var system = ShardRecord.newBuilder();
    for (long host : hosts) {
      system.addReplicasBuilder().setNode(host);
    }
    return ClusterState.newBuilder()
        .setVersion(1)
        .setLevel(FirstVersion.FAULT_ISOLATION)
        .addShards(system)
        .build();
  }
}
