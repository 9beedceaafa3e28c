package io.halcyon.node.rebalance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.version.Finalization;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.testing.TestPlacement;
import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.TokenMove;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardSplitsTest {
  private static final ShardId PARENT = new ShardId(1);

  private static ClusterState.Builder cluster() {
    ClusterState.Builder state =
        ClusterState.newBuilder()
            .setLevel(Finalization.AFTER)
            .setRing(TestShard.ring(PARENT, new ShardId(2)));
    state.addNodesBuilder().setId(1).setLiveness(NodeRecord.Liveness.ACTIVE);
    for (int shard = 0; shard <= 2; shard++) {
      state.addShardsBuilder().setId(shard).addReplicasBuilder().setNode(1);
    }
    return state;
  }

  private static ClusterState finished(ClusterState begun) {
    return ShardSplits.finished(ShardSplits.published(begun, begun.getSplit()), begun.getSplit());
  }

  private static TokenSet tokens(RingRecord ring, int shard) {
    return RingCodec.parse(ring).tokensOf(new ShardId(shard));
  }

  @Test
  void eachSplitHalvesTheParentUntilTheRingIsFull() {
    ClusterState state = cluster().build();
    for (int split = 0; split < 15; split++) {
      TokenSet before = tokens(state.getRing(), 1);
      ClusterState begun = ShardSplits.begin(state, PARENT);
      int child = begun.getSplit().getChild();

      state = finished(begun);

      TokenSet kept = tokens(state.getRing(), 1);
      TokenSet given = tokens(state.getRing(), child);
      assertThat(kept.union(given)).isEqualTo(before.union(TokenSet.EMPTY));
      assertThat(given.fraction() / before.fraction()).isBetween(0.499, 0.501);
      assertThat(tokens(ShardSplits.ownership(begun), 1)).isEqualTo(kept);
      assertThat(tokens(ShardSplits.ownership(begun), child)).isEqualTo(given);
      assertThat(ShardSplits.ownership(begun).getTokensCount()).isLessThanOrEqualTo(16);
    }
    assertRefused(state.toBuilder(), 1, "no room");
  }

  @Test
  void theLateStepsOfADeposedDriverChangeNothing() {
    ClusterState first = ShardSplits.begin(cluster().build(), PARENT);
    ClusterState published = ShardSplits.published(first, first.getSplit());
    ClusterState second = ShardSplits.begin(finished(first), PARENT);

    assertThat(ShardSplits.published(published, first.getSplit())).isEqualTo(published);
    assertThat(ShardSplits.published(second, first.getSplit())).isEqualTo(second);
    assertThat(ShardSplits.finished(second, first.getSplit())).isEqualTo(second);
  }

  @Test
  void aRefusalNamesItsCause() {
    assertRefused(cluster(), 0, "system shard");
    assertRefused(cluster(), 7, "not on the ring");
    assertRefused(cluster().setTokenMove(TokenMove.getDefaultInstance()), 1, "already moving");
    assertRefused(cluster().clearNodes(), 1, "no majority");
    assertRefused(ShardSplits.begin(cluster().build(), PARENT).toBuilder(), 2, "s1 is being split");
    ClusterState.Builder full = cluster();
    full.getNodesBuilder(0).setReplicasMax(3);
    assertRefused(full, 1, "holds 2 shards");
    full.addNodesBuilder().setId(2);
    assertRefused(full, 1, "the memory of n1 holds only 3 replicas");
    ClusterState.Builder moving = cluster();
    moving.getShardsBuilder(1).getMoveBuilder().setTo(2);
    assertRefused(moving, 1, "replicas is moving");
  }

  @Test
  void neitherTokensNorTheHalvesReplicasMoveDuringASplit() {
    ClusterState.Builder leaving = ShardSplits.begin(cluster().build(), PARENT).toBuilder();
    leaving.getNodesBuilder(0).setDecommissioning(true);
    leaving.addNodesBuilder().setId(2).setLiveness(NodeRecord.Liveness.ACTIVE);
    ClusterState state = leaving.build();

    for (int round = 0; round < 4; round++) {
      state = TestPlacement.next(state, Set.of(), true);
    }

    assertThat(state.getShardsList())
        .filteredOn(ShardRecord::hasMove)
        .extracting(ShardRecord::getId)
        .containsExactly(0, 2);
    var add =
        new RingPlans(
            ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()).build(), 0);
    assertThatThrownBy(() -> add.apply(leaving.build())).hasMessageContaining("s1 is being split");
  }

  private static void assertRefused(ClusterState.Builder state, int shard, String cause) {
    assertThatThrownBy(() -> ShardSplits.begin(state.build(), new ShardId(shard)))
        .hasMessageContainingAll("s" + shard, cause);
  }
}
