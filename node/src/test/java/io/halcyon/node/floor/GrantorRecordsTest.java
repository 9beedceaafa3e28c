package io.halcyon.node.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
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
  void aMigrationGivesTheFirstGrantorsOrKeepsTheirChange() {
    assertThat(grantors(GrantorRecords.startingAt(state(1, 2, 3), 50)))
        .isEqualTo(new Grantors(2, nodes(1, 2, 3), nodes(), 50));

    var changing = state(2, 3).toBuilder().setVersion(7);
    changing.setGrantors(GrantorRecords.record(new Grantors(4, nodes(1), nodes(2, 3), 60)));
    assertThat(grantors(GrantorRecords.startingAt(changing.build(), 50)))
        .isEqualTo(new Grantors(8, nodes(1), nodes(2, 3), 60));

    changing.getGrantorsBuilder().clearCurrent();
    assertThat(grantors(GrantorRecords.startingAt(changing.build(), 70)))
        .isEqualTo(new Grantors(8, nodes(2, 3), nodes(), 70));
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
    return ClusterState.newBuilder().setVersion(1).addShards(system).build();
  }
}
