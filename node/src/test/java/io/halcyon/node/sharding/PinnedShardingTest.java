package io.halcyon.node.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.rebalance.RingPlans;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.EvenShares;
import io.halcyon.proto.v1.MoveVnode;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.RemoveShard;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Splits, merges and ring changes stay within a placement group.
class PinnedShardingTest {
  private static final int GROUP = 7;
  private static final long PINNED_TOKEN = PlacementGroups.token(GROUP, 0);

  private final ModelCluster cluster = new ModelCluster(1, ModelCluster.CONFIG);

  @BeforeEach
  void pinAShardToThreeOfSixNodes() {
    cluster.edit(state -> {
      state.getNodesBuilderList().forEach(node -> node.putLabels("region", "eu"));
      state
          .getPlacementBuilder()
          .addRulesBuilder()
          .setGroup(GROUP)
          .putLabels("region", "eu")
          .setPhase(PlacementRule.Phase.ACTIVE);
      state.getRingBuilder().addTokens(PINNED_TOKEN).addShards(2);
    });
    cluster.addNodes(3);
    cluster.state = RingPlans.withNewShard(cluster.state, GROUP);
  }

  private void assertShards(int unpinned, int pinned) {
    Ring ring = RingCodec.parse(cluster.state.getRing());
    List<ShardRecord> records = Placements.shards(cluster.state, GROUP);
    assertThat(ring.ofGroup(0).shards())
        .hasSize(unpinned)
        .doesNotContainAnyElementsOf(ring.ofGroup(GROUP).shards());
    assertThat(ring.ofGroup(GROUP).shards())
        .hasSize(pinned)
        .isEqualTo(Lists.map(records, shard -> new ShardId(shard.getId())));
    assertThat(records)
        .flatMap(ShardRecord::getReplicasList)
        .allMatch(replica -> replica.getNode() <= 3);
  }

  @Test
  void aGroupSplitsForSizeAndMergesAgainOnItsOwnNodes() {
    cluster.settle();
    assertShards(1, 1);

    cluster.bytes = 10 * ModelCluster.GIB;
    cluster.settle();
    assertShards(4, 4);

    cluster.bytes = 0;
    cluster.settle();
    assertShards(1, 1);
  }

  @Test
  void commandsMoveNoVnodeBetweenGroups() {
    for (var move :
        List.of(
            MoveVnode.newBuilder().setToken(PINNED_TOKEN).setTo(1),
            MoveVnode.newBuilder().setTo(2))) {
      assertThatThrownBy(() -> cluster.command(ChangeRingRequest.newBuilder().setMoveVnode(move)))
          .hasMessageContaining("different placement rules");
      assertThatThrownBy(() ->
              cluster.command(
                  ChangeRingRequest.newBuilder()
                      .setRemoveShard(RemoveShard.newBuilder().setShard(move.getTo()))))
          .hasMessageContaining("cannot leave the ring");
    }
    assertThatThrownBy(() ->
            cluster.command(
                ChangeRingRequest.newBuilder().setEvenShares(EvenShares.getDefaultInstance())))
        .hasMessageContaining("nothing would move");

    cluster.poll(1);
    for (boolean split : List.of(false, true)) {
      cluster.command(
          ChangeRingRequest.newBuilder().setAddShard(AddShard.newBuilder().setPreferSplit(split)));
      cluster.settle();
    }

    assertShards(3, 1);
  }
}
