package io.halcyon.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.NodeRecord.Liveness;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
  private final ClusterView view = new ClusterView();
  private long version;

  private void nodes(NodeRecord... nodes) {
    version++;
    view.offer(
        ClusterState.newBuilder()
            .setVersion(version)
            .addAllNodes(List.of(nodes))
            .addShards(
                ShardRecord.newBuilder()
                    .setId(1)
                    .addReplicas(ReplicaRecord.newBuilder().setNode(1))
                    .setMove(ReplicaMove.newBuilder().setTo(2)))
            .build());
  }

  private static NodeRecord node(long id, Liveness liveness, String address) {
    return NodeRecord.newBuilder().setId(id).setLiveness(liveness).setRaftAddress(address).build();
  }

  @Test
  void aNodeIsNotDialledWhereAnotherHasTakenItsPlace() {
    nodes(node(1, Liveness.DOWN, "a:1"), node(2, Liveness.ACTIVE, "b:1"));
    assertThat(view.dialAddress(new NodeId(1))).hasToString("a/<unresolved>:1");

    nodes(node(1, Liveness.DOWN, "a:1"), node(2, Liveness.JOINING, "a:1"));
    assertThat(view.dialAddress(new NodeId(1))).isNull();
    assertThat(view.dialAddress(new NodeId(2))).hasToString("a/<unresolved>:1");

    // The address belongs to the node that is there now, regardless of its id.
    nodes(node(1, Liveness.ACTIVE, "a:1"), node(2, Liveness.DOWN, "a:1"));
    assertThat(view.dialAddress(new NodeId(1))).hasToString("a/<unresolved>:1");
    assertThat(view.dialAddress(new NodeId(2))).isNull();
  }

  @Test
  void aReplicaOnItsWayDoesNotCountYet() {
    nodes(node(1, Liveness.ACTIVE, "a:1"), node(2, Liveness.ACTIVE, "b:1"));

    assertThat(view.hosts(new NodeId(1), new ShardId(1))).isTrue();
    assertThat(view.hosts(new NodeId(2), new ShardId(1))).isFalse();
  }
}
