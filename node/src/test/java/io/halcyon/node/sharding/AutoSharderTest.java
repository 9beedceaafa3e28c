package io.halcyon.node.sharding;

import static io.halcyon.node.sharding.ModelCluster.CONFIG;
import static io.halcyon.node.sharding.ModelCluster.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.node.placement.Disks;
import io.halcyon.node.placement.SplitPlacement;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord.Liveness;
import io.halcyon.proto.v1.RemoveShard;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.SplitShard;
import io.halcyon.proto.v1.UndoRingChange;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each reason for a split or merge, and each reason to hold one back.
class AutoSharderTest {
  private final ModelCluster one = new ModelCluster(1, CONFIG);
  private final ModelCluster three = new ModelCluster(3, CONFIG);

  private static void settlesAt(ModelCluster cluster, int shards, String... heldBack) {
    cluster.settle();
    assertThat(cluster.shards()).isEqualTo(shards);
    assertThat(cluster.heldBack()).containsExactly(heldBack);
  }

  @Test
  void aLargeShardSplitsOnceAlthoughBothHalvesKeepItsFilesForAWhile() {
    one.bytes = 5 * GIB;
    one.poll(10);
    assertThat(one.leaders()).hasSize(2).allMatch(half -> half.getStoreBytes() == 5 * GIB);
    assertThat(one.heldBack()).isEmpty();

    settlesAt(one, 2);
    assertThat(one.decisions)
        .extracting(ShardingDecision::getReason)
        .containsExactly("5,120 MiB on disk; the limit is 4,096 MiB");
    assertThat(one.meters.counter("halcyon.sharding.decisions", "cause", "size").count()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"32, 16", "128, 32"})
  void theSplitSizeGrowsWithTheData(int replicasMax, int shardsMax) {
    one.replicasMax = replicasMax;
    for (one.bytes = 100 * GIB; one.bytes < 4_000 * GIB; one.bytes *= 6) {
      one.settle();
      assertThat(one.shards()).isBetween(shardsMax / 2, shardsMax);
      assertThat(one.heldBack()).isEmpty();
    }
  }

  @Test
  void splitsStopAtTheReplicaLimit() {
    one.replicasMax = 4;
    one.rate = 150_000;
    settlesAt(
        one,
        3,
        "the memory of the nodes holds 3 shards, and there are 3; add nodes, or give them more memory");
  }

  @Test
  void aHalfThatIsTooLargeSplitsDuringItsPurge() {
    one.bytes = 9 * GIB;
    one.poll(11);

    assertThat(one.leaders()).allMatch(ReplicaStatus::getPurging);
    assertThat(one.decisions)
        .extracting(ShardingDecision::getReason)
        .startsWith(
            "9,216 MiB on disk; the limit is 4,096 MiB",
            "4,608 MiB on disk; the limit is 4,096 MiB");
    settlesAt(one, 4);
  }

  @Test
  void aHalfWhoseLeaderCannotEstimateItsSizeWaitsForThePurge() {
    one.estimatesOwnedBytes = false;
    one.bytes = 5 * GIB;
    one.poll(10);
    assertThat(one.heldBack())
        .containsExactly("its size still includes the other half of its last split");
    settlesAt(one, 2);
  }

  @Test
  void halvesMergeOnlyFarBelowTheSizeThatSplitThem() {
    one.bytes = 5 * GIB;
    settlesAt(one, 2);
    one.bytes = GIB;
    settlesAt(one, 2);
    one.bytes = GIB / 4;
    settlesAt(one, 1);
  }

  @Test
  void oneLargeShardKeyDoesNotSplitWithoutEnd() {
    one.keyBytes = 50 * GIB;
    settlesAt(one, 2, "most of its data is under a few shard keys, which a split cannot divide");
  }

  @Test
  void loadMustLastUnderOneSystemLeader() {
    one.rate = 30_000;
    one.poll(4);
    one.rate = 0;
    one.poll(1);
    one.rate = 30_000;
    one.poll(4);
    one.term++;
    assertThat(one.heldBack()).isEmpty();
    one.poll(4);
    assertThat(one.heldBack())
        .containsExactly("has lasted 45 s of 60 s (node.sharding.split-after)");
    assertThat(one.meters.get("halcyon.sharding.held.back").tag("cause", "load").gauge().value())
        .isOne();

    settlesAt(one, 2);
    assertThat(one.leaders()).extracting(ReplicaStatus::getLeaderNode).doesNotHaveDuplicates();
  }

  @Test
  void aSaturatedLeaderGivesHalfItsLoadToTheMachineWithSpareCpu() {
    three.rate = 9_000;
    settlesAt(three, 3);
    three.cpuOfNode = node -> List.of(0.95, 0.7, 0.2).get((int) node - 1);

    settlesAt(three, 4);
    assertThat(three.leaders())
        .extracting(ReplicaStatus::getLeaderNode)
        .containsExactly(2L, 3L, 1L, 3L);
  }

  @Test
  void theNewHalfMovesToAMachineWithSpareCpuThatHasNoReplicaOfIt() {
    three.addNodes(1);
    three.edit(state -> state.setShards(3, state.getShards(1).toBuilder().setId(3)));

    assertThat(
            SplitPlacement.separated(three.state, 1, 3, 4, Disks.UNLIMITED).getShards(3).getMove())
        .isEqualTo(ReplicaMove.newBuilder().setFrom(2).setTo(4).build());

    three.edit(state -> state.getNodesBuilder(1).putLabels("zone", "only-here"));
    assertThat(SplitPlacement.separated(three.state, 1, 3, 4, Disks.UNLIMITED))
        .isEqualTo(three.state);
  }

  @Test
  void loadDoesNotSplitWithoutAnotherMachineThatHasSpareCpu() {
    one.rate = 100_000;
    one.cpuOfNode = _ -> 0.9;
    settlesAt(one, 1, "no other machine has spare CPU; add a node");
    one.oneMachine = true;
    settlesAt(one, 1, "all nodes share one machine");
  }

  @Test
  void aHotKeyDoesNotSplit() {
    one.rate = 10_000;
    one.keyRate = 30_000;
    settlesAt(one, 1, "most requests are for one key; see halcyon admin hot");
  }

  @Test
  void longScansSplitAShardOnlyIfTheySaturateItsMachine() {
    one.rowRate = 30_000;
    settlesAt(one, 1, "the machine of its leader has spare CPU for its scans");

    one.rowRate = 3_000;
    one.cpuOfNode = node -> node == 2 ? 0.9 : 0.1;
    settlesAt(one, 2);
    assertThat(one.leaders()).extracting(ReplicaStatus::getLeaderNode).doesNotHaveDuplicates();
  }

  @Test
  void shortScansOfAllShardsDoNotSplit() {
    one.fanOutRate = 30_000;
    one.rowRate = 6_000;
    settlesAt(one, 1, "most requests are short scans of all shards, which a split would double");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 9})
  void addedNodesReceiveTheHalvesOfASplitAndCauseNone(int added) {
    one.addNodes(added);
    settlesAt(one, 1);
    assertThat(one.decisions).isEmpty();

    one.bytes = 5 * GIB;
    settlesAt(one, 2);
    assertThat(one.nodesWithData()).hasSize(Math.min(3 + added, 6));
    assertThat(one.leaders()).extracting(ReplicaStatus::getLeaderNode).doesNotHaveDuplicates();
  }

  @Test
  void anAddedShardIsHalfOfTheLargestAndSpreadsToAnIdleNode() {
    var add =
        ChangeRingRequest.newBuilder().setAddShard(AddShard.newBuilder().setPreferSplit(true));
    one.addNodes(1);
    one.poll(1);
    for (int parent : List.of(1, 1, 2)) {
      one.command(add);
      assertThat(one.state.getSplit().getParent()).isEqualTo(parent);
      one.settle();
      assertThat(one.nodesWithData()).hasSize(4);
    }
    settlesAt(one, 4, "an operator chose 4 shards");
    assertThat(one.leaders()).extracting(ReplicaStatus::getLeaderNode).doesNotHaveDuplicates();
  }

  @Test
  void shardsMergeAlthoughThereAreMoreNodesThanReplicas() {
    three.addNodes(1);
    three.bytes = GIB;
    settlesAt(three, 3);
    three.bytes = GIB / 8;
    settlesAt(three, 1);
  }

  @Test
  void aClusterFromBeforeAutomaticShardingKeepsItsCount() {
    three.command(ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()));
    settlesAt(three, 4, "an operator chose 4 shards");
    three.edit(ClusterState.Builder::clearSharding);

    three.bytes = 20 * GIB;
    settlesAt(three, 8);
    three.bytes = 0;
    settlesAt(three, 4, "an operator chose 4 shards");
  }

  @Test
  void anOperatorsCommandsAreNotUndone() {
    one.poll(1);
    one.command(ChangeRingRequest.newBuilder().setSplitShard(SplitShard.newBuilder().setShard(1)));
    settlesAt(one, 2, "an operator chose 2 shards");
    one.addNodes(3);
    settlesAt(one, 2, "an operator chose 2 shards");
    one.command(
        ChangeRingRequest.newBuilder().setRemoveShard(RemoveShard.newBuilder().setShard(2)));
    settlesAt(one, 1);
  }

  @Test
  void anUndoneMergeIsNotTriedAgain() {
    three.poll(21);
    assertThat(three.state.getRingChange().getLeaving()).isPositive();
    three.command(ChangeRingRequest.newBuilder().setUndo(UndoRingChange.getDefaultInstance()));
    settlesAt(three, 3, "an operator chose 3 shards");
  }

  @Test
  void aPauseOrAMissingReplicaHoldsASplitBack() {
    one.bytes = 5 * GIB;
    one.edit(state -> state.putSettings(ClusterSettings.REBALANCE, ClusterSettings.PAUSED));
    settlesAt(one, 1, "rebalancing is paused");
    one.edit(state ->
        state
            .removeSettings(ClusterSettings.REBALANCE)
            .getNodesBuilder(0)
            .setLiveness(Liveness.DOWN));
    settlesAt(one, 1, "the replica of s1 on n1 is unavailable");
  }

  @Test
  void zeroDurationsDisableSplitsAndMerges() {
    var off = new ModelCluster(2, new ShardingConfig(GIB, 1_000, Duration.ZERO, Duration.ZERO));
    settlesAt(off, 2, "disabled: node.sharding.merge-after is 0");
    off.bytes = 5 * GIB;
    settlesAt(off, 2, "disabled: node.sharding.split-after is 0");
  }
}
