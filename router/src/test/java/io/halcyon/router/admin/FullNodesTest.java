package io.halcyon.router.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeCapacity;
import java.util.List;
import org.junit.jupiter.api.Test;

class FullNodesTest {
  private static NodeCapacity disk(long node, long usedBytes, long bytes) {
    return NodeCapacity.newBuilder()
        .setNode(node)
        .setDiskUsedBytes(usedBytes)
        .setDiskBytes(bytes)
        .build();
  }

  @Test
  void onlyAKnownDiskThatHoldsOneOfTheShardsCounts() {
    ClusterState.Builder state = ClusterState.newBuilder();
    var first = state.addShardsBuilder().setId(1);
    List.of(1, 2, 3).forEach(node -> first.addReplicasBuilder().setNode(node));
    state.addShardsBuilder().setId(2).addReplicasBuilder().setNode(4);
    List<NodeCapacity> disks =
        List.of(disk(1, 90, 100), disk(2, 91, 100), disk(3, 0, 0), disk(4, 99, 100));

    assertThat(PlacementRules.fullNodes(state.build(), disks, shard -> shard.getId() == 1))
        .containsExactly(2L);
  }
}
