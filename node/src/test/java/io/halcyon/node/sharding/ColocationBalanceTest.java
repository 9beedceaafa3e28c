package io.halcyon.node.sharding;

import static io.halcyon.node.sharding.ModelCluster.CONFIG;
import static io.halcyon.node.sharding.ModelCluster.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.sharding.ModelCluster.Group;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.ShardingDecision.Cause;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Splits and moves when single tokens, those of colocation groups, have most of the data and load.
class ColocationBalanceTest {
  private static final long MIB = 1 << 20;

  private static final List<Integer> BY_TOKEN =
      IntStream.range(0, ColocationGroups.COUNT)
          .boxed()
          .sorted(Comparator.comparing(ColocationGroups::token, Long::compareUnsigned))
          .toList();

  /// Starts a cluster whose shard count an operator has chosen.
  private static ModelCluster cluster(int shards) {
    ModelCluster cluster = new ModelCluster(shards, CONFIG);
    cluster.state = ShardingRecords.chosen(cluster.state);
    cluster.movesTokens = true;
    return cluster;
  }

  private static void fill(ModelCluster cluster, int shard, int count, Group group) {
    BY_TOKEN.stream()
        .filter(number -> cluster.shardOf(number) == shard && !cluster.groups.containsKey(number))
        .limit(count)
        .toList()
        .forEach(number -> cluster.groups.put(number, group));
  }

  private static List<Integer> groupCounts(ModelCluster cluster) {
    return cluster.leaders().stream().map(ReplicaStatus::getColocatedBytesCount).toList();
  }

  @Test
  void aSplitDividesTheGroupsByWeightAlthoughTheyShareAVirtualNode() {
    ModelCluster cluster = cluster(1);
    Ring ring = RingCodec.parse(cluster.state.getRing());
    assertThat(ring.entryOf(ColocationGroups.token(BY_TOKEN.get(3)))).isZero();
    List<Long> gibibytes = List.of(3L, 1L, 1L, 1L);
    for (int i = 0; i < gibibytes.size(); i++) {
      cluster.groups.put(BY_TOKEN.get(i), new Group(gibibytes.get(i) * GIB, 0));
    }

    cluster.settle();

    assertThat(cluster.leaders())
        .extracting(ReplicaStatus::getStoreBytes)
        .containsExactly(3 * GIB, 3 * GIB);
    assertThat(cluster.decisions)
        .singleElement()
        .satisfies(split ->
            assertThat(split.getColocationGroupsList())
                .containsExactlyInAnyOrderElementsOf(BY_TOKEN.subList(1, 4)));
    assertThat(cluster.state.getRing().getTokensCount()).isEqualTo(ring.size() + 1);
  }

  @Test
  void smallGroupsLeaveASplitOfSpreadDataInTheMiddle() {
    ModelCluster cluster = cluster(1);
    cluster.bytes = 5 * GIB;
    fill(cluster, 1, 3, new Group(50 * MIB, 0));

    cluster.settle();

    assertThat(RingCodec.parse(cluster.state.getRing()).counts().values()).containsExactly(8, 8);
  }

  @Test
  void aShardThatIsOneLargeGroupNeverSplits() {
    ModelCluster cluster = cluster(1);
    cluster.bytes = 100 * MIB;
    cluster.groups.put(7, new Group(50 * GIB, 0));
    cluster.groups.put(8, new Group(100 * MIB, 0));

    cluster.settle();

    assertThat(cluster.decisions).isEmpty();
    assertThat(cluster.heldBack())
        .containsExactly("most of its data is in colocation group 7, which a split cannot divide");
  }

  @Test
  void aShardThatIsOneBusyGroupNeverSplits() {
    ModelCluster cluster = cluster(1);
    cluster.groups.put(7, new Group(MIB, 100_000));

    cluster.settle();

    assertThat(cluster.decisions).isEmpty();
    assertThat(cluster.heldBack())
        .containsExactly("most requests are for colocation group 7, which a split cannot divide");
  }

  @Test
  void largeGroupsOnOneShardOfManyAreNotTakenForAnIndivisibleKey() {
    ModelCluster cluster = cluster(8);
    cluster.movesTokens = false;
    fill(cluster, 1, 4, new Group(3 * GIB / 2, 0));

    cluster.settle();

    assertThat(groupCounts(cluster)).filteredOn(count -> count > 0).containsExactly(2, 2);
  }

  @Test
  void busyGroupsLeaveTheirShardWithAReason() {
    ModelCluster cluster = cluster(3);
    fill(cluster, 1, 6, new Group(MIB, 1_000));

    cluster.settle();

    assertThat(groupCounts(cluster)).containsExactly(2, 2, 2);
    ShardingDecision first = cluster.decisions.getFirst();
    assertThat(first.getCause()).isEqualTo(Cause.UNEVEN_LOAD);
    assertThat(first.getColocationGroupsList())
        .hasSize(2)
        .allMatch(group -> cluster.shardOf(group) == first.getOtherShard());
    assertThat(first.getReason())
        .isEqualTo("its leader n2 serves 6,000 requests/s; the nodes' mean is 2,000");
    assertThat(cluster.meters.counter("halcyon.sharding.decisions", "cause", "uneven_load").count())
        .isEqualTo(2);
  }

  @Test
  void oneBusyGroupStaysAndDoesNotKeepTheOthersFromMoving() {
    ModelCluster cluster = cluster(6);
    cluster.addNodes(3);
    fill(cluster, 1, 1, new Group(MIB, 9_000));
    cluster.settle();
    assertThat(cluster.decisions).isEmpty();

    fill(cluster, 2, 2, new Group(MIB, 4_000));
    cluster.settle();

    assertThat(groupCounts(cluster)).startsWith(1).containsOnly(0, 1);
  }

  @Test
  void largeGroupsLeaveTheirShardWithAReason() {
    ModelCluster cluster = cluster(3);
    fill(cluster, 1, 6, new Group(500 * MIB, 0));

    cluster.settle();

    assertThat(groupCounts(cluster)).containsExactly(2, 2, 2);
    assertThat(cluster.decisions)
        .extracting(ShardingDecision::getCause)
        .containsOnly(Cause.UNEVEN_SIZE);
    assertThat(cluster.decisions.getFirst().getReason())
        .isEqualTo("3,000 MiB in colocation groups; the shards' mean is 1,000 MiB");
  }

  @Test
  void aMoveForSizeDoesNotMakeAShardBusy() {
    ModelCluster cluster = cluster(2);
    fill(cluster, 1, 2, new Group(GIB, 2_000));
    fill(cluster, 2, 2, new Group(MIB, 2_000));

    cluster.settle();

    assertThat(cluster.decisions).isEmpty();
  }

  @Test
  void smallQuietGroupsStayTogether() {
    ModelCluster cluster = cluster(3);
    fill(cluster, 1, 9, new Group(100 * MIB, 100));

    cluster.settle();

    assertThat(cluster.decisions).isEmpty();
  }

  @Test
  void aPauseHoldsMovesBack() {
    ModelCluster cluster = cluster(3);
    fill(cluster, 1, 6, new Group(MIB, 1_000));
    cluster.edit(state -> state.putSettings(ClusterSettings.REBALANCE, ClusterSettings.PAUSED));

    cluster.settle();

    assertThat(groupCounts(cluster)).containsExactly(6, 0, 0);
  }

  /// From one shard, the databases are busy enough to need nine. With more shards than nodes, some
  /// nodes lead two.
  @SeededTest(runs = 20)
  void thirtyBusyDatabasesGetTheirLeadersOnAllOfNineNodes(RandomGenerator random) {
    boolean grows = random.nextBoolean();
    ModelCluster cluster = cluster(grows ? 1 : random.nextInt(9, 20));
    cluster.addNodes(6);
    cluster.rateNoise = () -> random.nextDouble(0.97, 1.03);
    Group each = new Group(10 * MIB, grows ? 6_000 : 500);
    while (cluster.groups.size() < 30) {
      cluster.groups.put(random.nextInt(ColocationGroups.COUNT), each);
    }

    cluster.settle();

    assertThat(cluster.groupRatesByNode()).hasSize(9);
    assertThat(Collections.max(cluster.groupRatesByNode().values()))
        .isLessThan(1.5 * 30 * each.rate() / 9);
  }
}
