package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.router.admin.ClusterDiagnostics;
import io.halcyon.router.admin.Finding;
import io.halcyon.rpc.state.DiskLimits;
import io.halcyon.rpc.state.ShardCapacity;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Grows a {@link SizedCluster} with 100 GB of data for each node, then takes nodes and a zone from
/// it, and doubles it. The figures are in docs/reference/benchmarks.md.
class GrowthSimulationTest {
  private static final long GB = 1_000_000_000;
  private static final long BYTES_PER_NODE = 100 * GB;
  private static final long DISK_BYTES = 500 * GB;

  /// What the chart's memory holds.
  private static final int REPLICAS_MAX = 128;

  private final SizedCluster cluster = new SizedCluster(DISK_BYTES, REPLICAS_MAX);

  @Test
  void aClusterOf16NodesGrowsSurvivesAndDoubles() {
    growAndDisturb(16, 0.4);
  }

  @Tag("release")
  @Test
  void aClusterOf100NodesAnd10TerabytesGrowsSurvivesAndDoubles() {
    growAndDisturb(100, 0.04);
  }

  /// @param sharingMax the fraction of the pairs of nodes that may share a shard
  private void growAndDisturb(int nodes, double sharingMax) {
    growTo(nodes);
    assertThat(sharingPairs()).isLessThan(sharingMax);
    assertThat(ClusterDiagnostics.of(cluster.report())).isEmpty();

    loseTwoNodes();
    loseAZone();

    cluster.addNodes(nodes, DISK_BYTES, REPLICAS_MAX);
    SizedCluster.Work doubling = report("doubling", cluster.settle());
    requireHealthy();
    // Half of the data must move, which takes each new node 2.5 hours at its throttle.
    assertThat(doubling.bytesCopied()).isLessThan(nodes * BYTES_PER_NODE * 3 * 7 / 10);
    assertThat(doubling.took()).isLessThan(Duration.ofHours(5));
    assertThat(sharingPairs()).isLessThan(sharingMax);
  }

  /// Nodes are added by half of their number, before the data that needs them arrives.
  private void growTo(int nodes) {
    long copied = 0;
    for (int count = SizedCluster.ZONES; ; ) {
      cluster.store(count * BYTES_PER_NODE);
      copied += cluster.settle().bytesCopied();
      requireHealthy();
      if (count == nodes) {
        report(
            "growth to " + nodes + " nodes",
            new SizedCluster.Work(Duration.ZERO, Duration.ZERO, copied));
        return;
      }
      int added = Math.min(nodes - count, SizedCluster.ZONES * Math.ceilDiv(count, 6));
      cluster.addNodes(added, DISK_BYTES, REPLICAS_MAX);
      count += added;
      copied += cluster.settle().bytesCopied();
    }
  }

  /// No pair costs the system shard its quorum. A pair that shares no data shard is rebuilt, and
  /// any other stops only the shards that it shares.
  private void loseTwoNodes() {
    assertThat(cluster.current().getShards(0).getReplicasCount()).isEqualTo(5);
    List<Long> pair = List.of(1L, 1L + SizedCluster.ZONES);
    cluster.takeDown(pair::contains);
    report("two nodes are lost", cluster.settle());
    assertThat(ShardCapacity.replicasByNode(cluster.current()).keySet())
        .doesNotContainAnyElementsOf(pair);

    cluster.takeDown(_ -> false);
    report("they return", cluster.settle());
    requireHealthy();

    List<Long> sharing = cluster.current().getShards(1).getCopysetList().subList(0, 2);
    cluster.takeDown(sharing::contains);
    report("two nodes of a copyset are lost", cluster.settle());
    List<ShardRecord> waiting =
        cluster.current().getShardsList().stream()
            .filter(shard -> !Collections.disjoint(ShardCapacity.holders(shard), sharing))
            .toList();
    System.out.printf("  %d shards have no quorum%n", waiting.size());
    assertThat(waiting)
        .allMatch(shard -> shard.getId() != 0 && ShardCapacity.holders(shard).containsAll(sharing));

    cluster.takeDown(_ -> false);
    report("they return", cluster.settle());
    requireHealthy();
  }

  /// The other zones would be 90 % full with all replicas, so the last ones are not rebuilt.
  private void loseAZone() {
    cluster.takeDown(node -> SizedCluster.zone(node) == 1);
    report("a zone is lost", cluster.settle());
    ClusterState state = cluster.current();
    long whole = state.getShardsList().stream().filter(shard -> !zones(shard).contains(1L)).count();
    System.out.printf("  %d of %d shards are rebuilt%n", whole, state.getShardsCount());
    assertThat(whole).isGreaterThan(state.getShardsCount() * 8L / 10);
    assertThat(ClusterDiagnostics.of(cluster.report()))
        .noneMatch(finding -> finding.what().contains("memory"))
        .extracting(Finding::advice)
        .contains("add nodes, enlarge the volumes, or delete data");

    cluster.takeDown(_ -> false);
    report("it returns", cluster.settle());
    requireHealthy();
  }

  private void requireHealthy() {
    ClusterState state = cluster.current();
    for (ShardRecord shard : state.getShardsList()) {
      assertThat(zones(shard)).as("the zones of s%d", shard.getId()).hasSize(SizedCluster.ZONES);
    }
    assertThat(replicas().getMax()).isLessThanOrEqualTo(36);
    assertThat(fullestDisk()).isLessThan(DiskLimits.BALANCE);
  }

  private static Set<Long> zones(ShardRecord shard) {
    return Set.copyOf(ShardCapacity.holders(shard).stream().map(SizedCluster::zone).toList());
  }

  private IntSummaryStatistics replicas() {
    return ShardCapacity.replicasByNode(cluster.current()).values().stream()
        .mapToInt(Integer::intValue)
        .summaryStatistics();
  }

  private double fullestDisk() {
    return cluster.current().getNodesList().stream()
        .map(NodeRecord::getId)
        .mapToDouble(cluster::diskUse)
        .max()
        .orElseThrow();
  }

  /// Returns the fraction of all pairs of nodes whose loss costs a data shard its quorum.
  private double sharingPairs() {
    ClusterState state = cluster.current();
    Set<List<Long>> pairs = new HashSet<>();
    for (ShardRecord shard : state.getShardsList().subList(1, state.getShardsCount())) {
      List<Long> hosts = ShardCapacity.holders(shard);
      hosts.forEach(one ->
          hosts.stream()
              .filter(other -> one < other)
              .forEach(other -> pairs.add(List.of(one, other))));
    }
    return 2.0 * pairs.size() / state.getNodesCount() / (state.getNodesCount() - 1);
  }

  private SizedCluster.Work report(String event, SizedCluster.Work work) {
    System.out.printf(
        "%s: repaired in %d min, at rest in %d min, %d GB copied; %d shards, %d to %d replicas a node, fullest disk %.0f %%, %.1f %% of pairs share a shard%n",
        event,
        work.repairing().toMinutes(),
        work.took().toMinutes(),
        work.bytesCopied() / GB,
        cluster.current().getShardsCount() - 1,
        replicas().getMin(),
        replicas().getMax(),
        100 * fullestDisk(),
        100 * sharingPairs());
    return work;
  }
}
