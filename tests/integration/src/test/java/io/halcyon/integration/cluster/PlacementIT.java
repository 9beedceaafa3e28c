package io.halcyon.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.ClusterStates;
import io.halcyon.integration.Traffic;
import io.halcyon.node.placement.PlacementConfig;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests replica moves between the nodes of a running cluster under a counter workload. No
/// increment may be lost or fail.
@Tag("smoke")
class PlacementIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path directory;

  @Test
  void aNewNodeTakesItsShareAndTheClusterThenSurvivesAnOldNodesLoss() throws Exception {
    try (var cluster = Halcyon.cluster(3).shards(3).directory(directory).start();
        var counting = Traffic.counting(cluster.client(), PATIENCE)) {
      EmbeddedNode fourth = cluster.addNode();
      await(
          cluster,
          state -> settled(state) && load(state).equals(Map.of(1L, 3, 2L, 3, 3L, 3, 4L, 3)));
      cluster.awaitReady(PATIENCE);
      cluster.node(2).kill();
      counting.goesOn();

      assertThat(stores(fourth)).hasSize(3);
      cluster.node(2).start();
    }
  }

  @Test
  @Tag("release")
  void aLostNodesReplicasAreReplacedAndDeletedWhenItReturns() throws Exception {
    PlacementConfig soon =
        new PlacementConfig(Duration.ofSeconds(1), 2, false, Duration.ZERO, 0, 0);
    try (var cluster =
            Halcyon.cluster(4)
                .shards(3)
                .nodeSettings(config -> config.withPlacement(soon))
                .directory(directory)
                .start();
        var counting = Traffic.counting(cluster.client(), PATIENCE)) {
      EmbeddedNode lost = cluster.node(1);
      assertThat(load(state(cluster))).containsKey(1L);
      lost.kill();
      await(cluster, state -> settled(state) && !load(state).containsKey(1L));
      counting.goesOn();

      lost.start();
      await(cluster, _ -> stores(lost).isEmpty());
      counting.goesOn();
    }
  }

  /// A node follows the cluster view of the first other node, and of the next when that stream
  /// breaks. The fourth and fifth nodes thus end up following each other.
  @Test
  @Tag("release")
  void nodesWithoutTheSystemShardHearOfChangesAfterARollingRestart() throws Exception {
    PlacementConfig still = new PlacementConfig(Duration.ZERO, 1, false, Duration.ZERO, 0, 0);
    try (var cluster =
        Halcyon.cluster(3)
            .shards(1)
            .nodeSettings(config -> config.withPlacement(still))
            .directory(directory)
            .start()) {
      cluster.awaitReady(PATIENCE);
      cluster.addNode();
      cluster.addNode();
      cluster.awaitReady(PATIENCE);
      for (int node : List.of(1, 2, 3, 1)) {
        cluster.node(node).kill();
        cluster.node(node).start();
        cluster.awaitReady(PATIENCE);
      }

      long version = cluster.node(1).running().orElseThrow().view().current().getVersion();
      await(cluster, ofTheFifth -> ofTheFifth.getVersion() >= version);
    }
  }

  @Test
  @Tag("release")
  void replicasAreSpreadOverZones() throws Exception {
    // The first two nodes are in one zone.
    Iterator<String> zones = List.of("a", "a", "b", "c").iterator();
    try (var cluster =
        Halcyon.cluster(4)
            .shards(3)
            .nodeSettings(config -> config.withLabels(Map.of("zone", zones.next())))
            .directory(directory)
            .start()) {
      await(
          cluster,
          state -> settled(state) && state.getShardsList().stream().allMatch(PlacementIT::spread));
    }
  }

  private static boolean spread(ShardRecord shard) {
    return !hosts(shard).containsAll(List.of(1L, 2L));
  }

  private static List<Long> hosts(ShardRecord shard) {
    return shard.getReplicasList().stream().map(ReplicaRecord::getNode).toList();
  }

  private static boolean settled(ClusterState state) {
    return state.getShardsList().stream()
        .allMatch(shard -> !shard.hasMove() && shard.getReplicasCount() == 3);
  }

  /// The log is so short that every learner, even an empty one, is within a few entries of the
  /// leader.
  @Test
  @Tag("release")
  void noReplicaIsRemovedBeforeItsReplacementHasTheDataEvenIfTheLeaderLeaves() throws Exception {
    PlacementConfig crawling = new PlacementConfig(Duration.ZERO, 1, true, Duration.ZERO, 1, 1);
    try (var cluster =
            Halcyon.cluster(3)
                .shards(3)
                .nodeSettings(config -> config.withPlacement(crawling))
                .directory(directory)
                .start();
        var counting = Traffic.counting(cluster.client(), PATIENCE)) {
      cluster.addNode();
      await(cluster, _ -> reports(cluster).anyMatch(ReplicaStatus::hasCopy));
      int shard =
          reports(cluster).filter(ReplicaStatus::hasCopy).findAny().orElseThrow().getShard();

      for (long node = 1; node <= 3; node++) {
        var request =
            TransferLeaderRequest.newBuilder().setShard(shard).setTargetNode(node).build();
        await(cluster, _ -> transferred(cluster, request));
        counting.goesOn();
      }

      assertThat(load(state(cluster))).doesNotContainKey(4L);
      assertThat(reports(cluster).filter(replica -> replica.getNode() == 4))
          .singleElement()
          .matches(replica -> replica.getBehind() && replica.getRole().equals("LEARNER"));
    }
  }

  private static Stream<ReplicaStatus> reports(EmbeddedCluster cluster) {
    return cluster.admin().cluster().getReplicasList().stream();
  }

  private static boolean transferred(EmbeddedCluster cluster, TransferLeaderRequest request) {
    try {
      cluster.admin().transfer(request, PATIENCE);
      return true;
    } catch (HalcyonException e) {
      assertThat(e.failure().safeToRetry()).as("while members or leaders change").isTrue();
      return false;
    }
  }

  private static Map<Long, Integer> load(ClusterState state) {
    Map<Long, Integer> load = new TreeMap<>();
    state
        .getShardsList()
        .forEach(shard -> hosts(shard).forEach(host -> load.merge(host, 1, Integer::sum)));
    return load;
  }

  private static ClusterState state(EmbeddedCluster cluster) {
    return ClusterStates.nodeView(cluster.nodes().getLast());
  }

  private static List<Path> stores(EmbeddedNode node) {
    try (Stream<Path> files = Files.list(node.config().data().resolve("stores"))) {
      return files.toList();
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static void await(EmbeddedCluster cluster, Predicate<ClusterState> condition) {
    Eventually.matches("the last node's view", () -> state(cluster), condition);
  }
}
