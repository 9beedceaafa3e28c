package io.halcyon.node.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.node.rebalance.RingPlans;
import io.halcyon.node.rebalance.RuleRecords;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.NodeRecord.Liveness;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.ShardCapacity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Placement under the limits of memory, disks and concurrent moves.
class PlacementLimitsTest {
  private static final int ROOMY = 128;

  private final SizedLayout cluster = new SizedLayout();

  private void lose(long node) {
    cluster.editNode(node, record -> record.setLiveness(Liveness.DOWN));
  }

  private void change(ChangePlacementRequest.Builder request) {
    cluster.state = RuleRecords.changed(cluster.state, request.build(), 0);
  }

  /// Adds shards until they are refused, with balancing in between.
  private void fill() {
    while (ShardCapacity.refusal(cluster.state, 0).isEmpty()) {
      cluster.state = RingPlans.withNewShard(cluster.state, 0);
      cluster.settle();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "247, 99999, 32",
    "64, 1024, 32",
    "1024, 99999, 128",
    "1024, 8192, 64",
    "32768, 99999, 512"
  })
  void theReplicaLimitFollowsTheHeapAndTheFiles(long heapMebibytes, long files, int replicas) {
    assertThat(NodeCapacities.replicasMax(heapMebibytes << 20, files)).isEqualTo(replicas);
  }

  @ParameterizedTest
  @CsvSource({
    "aaa, 31 shards",
    "aaaa, 30 shards with room to rebuild a lost node",
    "abcabc, 50 shards with room to rebuild a lost node"
  })
  void whatDoesNotFitIsRefusedWithTheNumberThatDoes(String zones, String most) {
    cluster.addNodes(zones, 32);
    cluster.addShards(1, 0, 1, 2, 3);
    fill();
    var rule = PlacementRule.newBuilder().setName("r");

    assertThatThrownBy(() -> RingPlans.withNewShard(cluster.state, 0))
        .hasMessageContaining("holds " + most + ", and");
    assertThatThrownBy(() -> change(ChangePlacementRequest.newBuilder().setDefine(rule)))
        .hasMessageContaining("holds " + most + ", and");
  }

  @Test
  void neitherMoreReplicasNorFewerNodesMayOverfillTheRest() {
    cluster.addNodes("aaaaaa", 32);
    cluster.addShards(1, 0, 1, 2, 3);
    fill();

    assertThatThrownBy(() -> change(ChangePlacementRequest.newBuilder().setReplication(5)))
        .hasMessageContaining("holds 37 shards, and there are 50");
    assertThat(Placement.refusal(cluster.state, 6)).isEmpty();
    assertThat(Placement.refusal(cluster.state, Set.of(5L, 6L)).orElseThrow())
        .contains("holds 41 shards, and there are 50");
  }

  @Test
  void aRuleIsNotChangedToNodesThatAreTooSmall() {
    cluster.addNodes("aaa", ROOMY);
    cluster.addNodes("bbb", 8);
    cluster.addShards(1, 0, 1, 2, 3);
    var rule = PlacementRule.newBuilder().setName("r").putLabels("zone", "a");
    change(ChangePlacementRequest.newBuilder().setDefine(rule));
    IntStream.range(0, 9).forEach(_ -> cluster.state = RingPlans.withNewShard(cluster.state, 1));

    assertThatThrownBy(() ->
            change(ChangePlacementRequest.newBuilder().setDefine(rule.putLabels("zone", "b"))))
        .hasMessageContaining("nodes with zone=b holds 8 shards, and there are 10");
  }

  @SeededTest(runs = 40)
  void aFullClusterRebuildsAnyOneNode(RandomGenerator random) {
    for (int nodes = random.nextInt(4, 15); nodes > 0; nodes--) {
      cluster.addNodes(
          random.nextBoolean() ? "a" : "abc".substring(nodes % 3, nodes % 3 + 1),
          random.nextInt(6, 14));
    }
    cluster.addShards(1, 0, 1, 2, 3);
    fill();
    long lost = random.nextLong(cluster.state.getNodesCount()) + 1;

    lose(lost);
    cluster.settle();

    assertThat(cluster.state.getShardsList().stream().skip(1).map(Layout::replicas))
        .allMatch(hosts -> hosts.size() == 3 && !hosts.contains(lost));
  }

  @Test
  void aNodeOverItsLimitGivesUpReplicas() {
    cluster.addNodes("aaa", 8);
    cluster.addShards(12, 0, 1, 2, 3);
    assertThat(cluster.begin(cluster.poll())).isEmpty();

    cluster.addNodes("a", ROOMY);
    cluster.editNode(2, node -> node.setReplicasMax(ROOMY));
    cluster.editNode(3, node -> node.setReplicasMax(ROOMY));
    cluster.settle();

    assertThat(cluster.replicas(1)).isEqualTo(7);
  }

  @Test
  void balancingStopsAt80PercentAndRepairAt90() {
    cluster.addNodes("aaaa", ROOMY);
    cluster.addShards(13, 5, 1, 2, 3);
    cluster.foreignBytes.put(4L, 68L);

    cluster.settle();
    assertThat(cluster.usedBytes(4)).isEqualTo(78);

    lose(1);
    cluster.settle();
    assertThat(cluster.usedBytes(4)).isEqualTo(88);
  }

  @Test
  void dataLeavesADiskThatFillsUpEvenWhileBalancingIsPaused() {
    cluster.addNodes("aaaa", ROOMY);
    cluster.addShards(13, 5, 1, 2, 3);
    cluster.edit(state -> state.putSettings(ClusterSettings.REBALANCE, ClusterSettings.PAUSED));
    cluster.foreignBytes.put(1L, 25L);
    assertThat(cluster.begin(cluster.poll())).isEmpty();

    cluster.foreignBytes.put(1L, 37L);
    cluster.settle();

    assertThat(cluster.usedBytes(1)).isEqualTo(82);
  }

  @Test
  void zonesOutrankDisks() {
    cluster.addNodes("abca", ROOMY);
    cluster.addShards(4, 5, 1, 2, 4);
    cluster.foreignBytes.put(3L, 73L);

    cluster.settle();

    assertThat(cluster.usedBytes(3)).as("the only node of its zone").isEqualTo(88);
  }

  @Test
  void aNodeGetsNothingBeforeItHasResponded() {
    cluster.addNodes("aaa", ROOMY);
    cluster.addShards(8, 1, 1, 2, 3);
    Disks before = cluster.poll();
    cluster.addNodes("a", ROOMY);

    assertThat(cluster.begin(before)).isEmpty();
    assertThat(cluster.begin(cluster.poll())).isNotEmpty();
  }

  @Test
  void eachNodeHasItsOwnSlotsAndRepairsDoNotWaitForMoves() {
    cluster.addNodes("aaaaaaaaaa", ROOMY);
    cluster.movesMax = 1;
    cluster.addShards(1, 0, 1, 2, 3, 4, 5);
    for (long first = 1; first <= 5; first++) {
      cluster.addShards(6, 1, first, first % 5 + 1, (first + 1) % 5 + 1);
    }

    assertThat(cluster.begin(cluster.poll()))
        .extracting(shard -> shard.getMove().getTo())
        .containsExactlyInAnyOrder(6L, 7L, 8L, 9L, 10L);

    lose(1);
    assertThat(cluster.begin(cluster.poll()))
        .filteredOn(shard -> shard.getMove().getFrom() == 1)
        .isNotEmpty();
  }

  @Test
  void theSystemShardHasFiveReplicasFromFiveMembersOn() {
    cluster.addNodes("aaab", ROOMY);
    cluster.addShards(2, 0, 1, 2, 4);
    cluster.settle();
    assertThat(cluster.hosts(0)).hasSize(3);

    cluster.addNodes("c", ROOMY);
    cluster.settle();
    assertThat(cluster.hosts(0)).hasSize(5);
    assertThat(cluster.hosts(1)).hasSize(3);

    cluster.addNodes("b", ROOMY);
    cluster.settle();
    assertThat(cluster.hosts(0)).as("no zone has a quorum").hasSize(5).contains(4L, 5L, 6L);

    assertThat(Placement.refusal(cluster.state, Set.of(1L, 6L))).isEmpty();
    List.of(1L, 6L).forEach(id -> cluster.editNode(id, node -> node.setDecommissioning(true)));
    cluster.settle();
    assertThat(cluster.hosts(0)).hasSize(3).contains(4L, 5L).doesNotContain(1L);
  }

  @Test
  void theSystemShardShrinksToTheLastThreeLiveNodes() {
    cluster.addNodes("aaaaa", ROOMY);
    cluster.addShards(1, 0, 1, 2, 3, 4, 5);

    lose(1);
    cluster.settle();
    assertThat(cluster.hosts(0)).hasSize(5);

    lose(2);
    cluster.settle();
    assertThat(cluster.hosts(0)).containsExactlyInAnyOrder(3L, 4L, 5L);
  }

  @ParameterizedTest
  @CsvSource({"aaaaaaaaaaaa", "abcabcabcabcabc", "abcdabcdabcd", "aabbaabbaabb"})
  void scatteredShardsGatherInEvenCopysets(String zones) {
    cluster.addNodes(zones, ROOMY);
    scatter(new Random(1), 60, 0);

    cluster.settle();

    Map<Set<Long>, Long> shards =
        IntStream.range(1, 60)
            .mapToObj(shard -> Set.copyOf(cluster.hosts(shard)))
            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    assertThat(shards).hasSize(zones.length() / 3);
    assertThat(Collections.max(shards.values()) - Collections.min(shards.values())).isLessThan(2);
  }

  private void scatter(RandomGenerator random, int shards, int bytesMax) {
    List<Long> nodes =
        new ArrayList<>(LongStream.rangeClosed(1, cluster.state.getNodesCount()).boxed().toList());
    for (int i = 0; i < shards; i++) {
      Collections.shuffle(nodes, random);
      cluster.addShards(1, random.nextInt(bytesMax + 1), nodes.get(0), nodes.get(1), nodes.get(2));
    }
  }

  /// {@link SizedLayout} checks the limits, and that the moves end.
  @SeededTest(runs = 100)
  void withUnequalNodesAndShardsPlacementComesToRest(RandomGenerator random) {
    int zones = random.nextInt(1, 5);
    Runnable addNode =
        () ->
            cluster.addNodes(
                Character.toString('a' + random.nextInt(zones)), random.nextInt(8, 30));
    IntStream.range(0, random.nextInt(4, 20)).forEach(_ -> addNode.run());
    cluster.movesMax = random.nextInt(1, 5);
    scatter(random, random.nextInt(1, 3 * cluster.state.getNodesCount()), 12);
    for (int event = 0; event < 6; event++) {
      cluster.settle();
      long node = random.nextLong(cluster.state.getNodesCount()) + 1;
      switch (random.nextInt(5)) {
        case 0 -> lose(node);
        case 1 -> cluster.foreignBytes.put(node, random.nextLong(100));
        case 2 -> cluster.editNode(node, record -> record.setDraining(true));
        case 3 -> cluster.editNode(node, record -> record.setDecommissioning(true));
        default -> addNode.run();
      }
    }

    cluster.foreignBytes.clear();
    cluster.edit(
        state -> state.getNodesBuilderList().forEach(node -> node.setLiveness(Liveness.ACTIVE)));
    cluster.addNodes("abcd".substring(0, zones).repeat(12 / zones), ROOMY);
    cluster.settle();

    for (ShardRecord shard : cluster.state.getShardsList()) {
      List<NodeRecord> hosts =
          Layout.replicas(shard).stream()
              .map(id -> cluster.state.getNodes(id.intValue() - 1))
              .toList();
      assertThat(hosts)
          .hasSize(shard.getId() == 0 ? 5 : 3)
          .noneMatch(NodeRecord::getDecommissioning);
    }
  }

  @Test
  void routersCanCheckTheRoomForRulesBeforeTheyChangeAnything() {
    cluster.addNodes("aaa", 8);
    cluster.addNodes("bbb", 4);
    cluster.addShards(1, 0, 1, 2, 3);
    Map<String, String> small = Map.of("zone", "b");
    var rule = PlacementRule.newBuilder().setName("r").putLabels("zone", "a");

    assertThat(ShardCapacity.refusalOfNewGroups(cluster.state, Collections.nCopies(4, small)))
        .isEmpty();
    assertThat(
            ShardCapacity.refusalOfNewGroups(cluster.state, Collections.nCopies(5, small))
                .orElseThrow())
        .contains("with zone=b holds 4 shards, and there are 5");

    change(ChangePlacementRequest.newBuilder().setDefine(rule));
    assertThat(ShardCapacity.refusalOfLabels(cluster.state, 1, small)).isEmpty();
    IntStream.range(0, 4).forEach(_ -> cluster.state = RingPlans.withNewShard(cluster.state, 1));
    assertThat(ShardCapacity.refusalOfLabels(cluster.state, 1, small)).isPresent();
  }
}
