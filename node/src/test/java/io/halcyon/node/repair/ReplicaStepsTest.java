package io.halcyon.node.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ReplicaStepsTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final NodeId NODE = new NodeId(2);

  @Test
  void aNodeSaysWhetherItsReplicaIsBehind() {
    assertThat(behind(() -> report(true))).isTrue();
    assertThat(behind(() -> report(false))).isFalse();
  }

  @Test
  void aSilentNodeCountsAsBehindSoThatItIsNotMadeLeader() {
    assertThat(
            behind(() -> {
              throw new HalcyonException(new Failure.DeadlineExceeded("no answer"));
            }))
        .isTrue();
  }

  private static GetClusterResponse report(boolean behind) {
    var report = GetClusterResponse.newBuilder();
    report.addReplicasBuilder().setShard(SHARD.value()).setBehind(behind);
    return report.build();
  }

  private static boolean behind(Supplier<GetClusterResponse> answer) {
    var view = new ClusterView();
    view.offer(
        ClusterState.newBuilder()
            .setVersion(1)
            .addNodes(NodeRecord.newBuilder().setId(NODE.value()))
            .build());
    var peers =
        (Peers)
            Proxy.newProxyInstance(
                Peers.class.getClassLoader(),
                new Class<?>[] {Peers.class},
                (_, _, _) -> answer.get());
    return new ReplicaSteps(view, peers).isBehind(SHARD, NODE);
  }
}
