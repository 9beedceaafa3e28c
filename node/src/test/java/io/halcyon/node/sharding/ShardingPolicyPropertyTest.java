package io.halcyon.node.sharding;

import static io.halcyon.node.sharding.ModelCluster.CONFIG;
import static io.halcyon.node.sharding.ModelCluster.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.ShardingDecision.Cause;
import io.halcyon.rpc.state.Placements;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// After any change of data, load or nodes, the policy comes to rest without undoing its own work.
class ShardingPolicyPropertyTest {
  @SeededTest(runs = 25)
  void itConvergesAndNeverOscillates(RandomGenerator random) {
    ModelCluster cluster = new ModelCluster(random.nextInt(1, 5), CONFIG);
    if (random.nextBoolean()) {
      cluster.state = ShardingRecords.chosen(cluster.state);
    }
    int minimum = cluster.state.getSharding().getShardsMin();
    cluster.rateNoise = () -> random.nextDouble(0.7, 1.3);
    for (int phase = 0; phase < 4; phase++) {
      change(cluster, random);
      cluster.decisions.clear();
      cluster.settle();

      assertNoReversal(cluster.decisions);
      assertThat(cluster.shards()).isBetween(minimum, 100);
      assertThat(cluster.state.getSharding().getDecisionsCount())
          .isLessThanOrEqualTo(ShardingRecords.DECISIONS_MAX);
      assertSpread(cluster, minimum);
    }
  }

  /// Sampling errors of a few percent, as from 2,048 samples, do not keep it moving.
  @SeededTest(runs = 25)
  void withColocationGroupsAndBalancingItComesToRest(RandomGenerator random) {
    ModelCluster cluster = new ModelCluster(random.nextInt(1, 5), CONFIG);
    cluster.movesTokens = true;
    if (random.nextBoolean()) {
      cluster.state = ShardingRecords.chosen(cluster.state);
    }
    cluster.rateNoise = () -> random.nextDouble(0.95, 1.05);
    for (int phase = 0; phase < 3; phase++) {
      change(cluster, random);
      cluster.groups.clear();
      for (int left = 1 << random.nextInt(6); left > 0; left--) {
        cluster.groups.put(
            random.nextInt(ColocationGroups.COUNT),
            new ModelCluster.Group(
                1 + magnitude(random, 6 * GIB), (double) magnitude(random, 30_000)));
      }
      cluster.decisions.clear();
      cluster.settle();

      assertThat(cluster.decisions)
          .filteredOn(decision -> decision.getColocationGroupsCount() > 0)
          .extracting(
              ShardingDecision::getShard,
              ShardingDecision::getOtherShard,
              ShardingDecision::getColocationGroupsList)
          .as("moves of a cycle")
          .doesNotHaveDuplicates();
      assertThat(cluster.shards()).isLessThan(100);
      assertThat(cluster.state.getRing().getShardsList().stream().distinct())
          .hasSize(cluster.shards());
      for (ReplicaStatus shard : cluster.leaders()) {
        assertThat(
                shard.getStoreBytes() < CONFIG.splitBytes()
                    ? List.<Long>of()
                    : shard.getColocatedBytesMap().values())
            .as("large groups that share a shard above the size limit")
            .filteredOn(bytes -> bytes >= CONFIG.splitBytes() / 3)
            .hasSizeLessThan(2);
      }
    }
  }

  private static void change(ModelCluster cluster, RandomGenerator random) {
    cluster.bytes = magnitude(random, 40 * GIB);
    cluster.rate = (double) magnitude(random, 150_000);
    cluster.key = StoredKey.kv(new byte[] {(byte) random.nextInt()});
    cluster.keyBytes = random.nextInt(3) == 0 ? random.nextLong(20 * GIB) : 0;
    cluster.keyRate = random.nextInt(3) == 0 ? random.nextDouble(50_000) : 0;
    cluster.fanOutRate = random.nextInt(3) == 0 ? random.nextDouble(50_000) : 0;
    cluster.rowRate = random.nextInt(3) == 0 ? random.nextDouble(200_000) : 0;
    cluster.oneMachine = random.nextInt(5) == 0;
    cluster.addNodes(random.nextInt(3) == 0 ? random.nextInt(4) : 0);
    List<NodeRecord> members = Placements.members(cluster.state);
    if (members.size() > 3 && random.nextBoolean()) {
      int index = (int) members.get(random.nextInt(members.size())).getId() - 1;
      cluster.edit(state -> state.getNodesBuilder(index).setDecommissioning(true));
    }
    double[] cpu = random.doubles(cluster.state.getNodesCount() + 1L).toArray();
    cluster.cpuOfNode = node -> cpu[(int) node];
  }

  private static long magnitude(RandomGenerator random, long max) {
    return random.nextInt(3) == 0 ? 0 : random.nextLong(max) >> random.nextInt(6);
  }

  /// Any cycle would have to split the result of a merge.
  private static void assertNoReversal(List<ShardingDecision> decisions) {
    Set<Integer> merged = new HashSet<>();
    for (ShardingDecision decision : decisions) {
      if (decision.getCause() == Cause.COLD) {
        merged.add(decision.getOtherShard());
      } else {
        assertThat(merged).as("%s", decisions).doesNotContain(decision.getShard());
      }
    }
  }

  private static void assertSpread(ModelCluster cluster, int minimum) {
    assertThat(cluster.leaders())
        .filteredOn(shard -> shard.getStoreBytes() >= CONFIG.splitBytes())
        .allMatch(shard -> cluster.keyBytes > shard.getStoreBytes() / 2, "is mostly one key");
    assertThat(cluster.nodesWithData())
        .hasSize(Math.min(Placements.members(cluster.state).size(), 3 * cluster.shards()));
    if (cluster.bytes + cluster.keyBytes == 0
        && cluster.rate + cluster.keyRate + cluster.fanOutRate + cluster.rowRate == 0) {
      assertThat(cluster.shards()).isEqualTo(minimum);
    }
  }
}
