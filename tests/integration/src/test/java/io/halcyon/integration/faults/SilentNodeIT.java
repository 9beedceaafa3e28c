package io.halcyon.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.HalcyonClient;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Pages;
import io.halcyon.node.liveness.LivenessConfig;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Commits complete while a node is silent. The liveness lease outlasts every test, so no commit
/// can have waited for a node to be declared down.
@Tag("release")
class SilentNodeIT {
  private static final Duration LEASE = Duration.ofMinutes(10);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @Test
  void aNodeThatLeadsNoDataShardDelaysNoCommit() throws IOException {
    try (EmbeddedCluster cluster = start(1, Duration.ZERO)) {
      // The preferred leader, which balancing leaves alone.
      Eventually.holds("node 2 leads", () -> leader(cluster, 1) == 2);
      // One of the two is the follower that commits wait for, and one feeds the router's view.
      for (int id : List.of(1, 3)) {
        EmbeddedNode follower = node(cluster, id);
        awaitOnlyHolder(cluster);
        follower.pause();
        commits(cluster, "frozen " + id);
        follower.resume();
        commits(cluster, "thawed " + id);
      }
      EmbeddedNode follower = node(cluster, 3);
      cluster.network().isolate(follower);
      commits(cluster, "cut off");
      follower.kill();
      cluster.network().heal();
      commits(cluster, "killed");
      follower.start();
      commits(cluster, "restarted");
    }
  }

  @Test
  void aSilentSystemLeaderDelaysCommitsOnlyForItsTimestampLease() throws IOException {
    try (EmbeddedCluster cluster = start(3, Duration.ofMillis(500))) {
      commits(cluster, "before");
      Eventually.holds("the system shard has a leader", () -> leader(cluster, 0) != 0);
      EmbeddedNode silent = node(cluster, leader(cluster, 0));
      silent.pause();
      commits(cluster, "frozen");
      silent.resume();
      commits(cluster, "thawed");
    }
  }

  /// Waits until a node that won the first election has released its lease.
  private static void awaitOnlyHolder(EmbeddedCluster cluster) {
    commits(cluster, "healthy");
    for (EmbeddedNode node : cluster.nodes()) {
      Eventually.holds(
          "one lease holder",
          () ->
              Pages.get(node.config().httpListen(), "/metrics")
                  .body()
                  .lines()
                  .anyMatch(line -> line.matches("halcyon_floor_holders.* 1.0")));
    }
  }

  private static EmbeddedCluster start(int shards, Duration timestampLease) throws IOException {
    var liveness =
        new LivenessConfig(
            LEASE, LivenessConfig.DEFAULT.renewEvery(), Duration.ZERO, timestampLease);
    return Halcyon.cluster(3)
        .shards(shards)
        .nodeSettings(node -> node.withLiveness(liveness))
        .start();
  }

  private static void commits(EmbeddedCluster cluster, String value) {
    HalcyonClient client = cluster.client().withTimeout(PATIENCE);
    for (int i = 0; i < 10; i++) {
      client.put("key" + i, value);
      assertThat(client.get("key" + i).orElseThrow().text()).isEqualTo(value);
    }
  }

  private static long leader(EmbeddedCluster cluster, int shard) {
    return cluster.admin().cluster().getReplicasList().stream()
        .filter(replica -> replica.getShard() == shard)
        .max(Comparator.comparingLong(ReplicaStatus::getTerm))
        .map(ReplicaStatus::getLeaderNode)
        .orElse(0L);
  }

  private static EmbeddedNode node(EmbeddedCluster cluster, long id) {
    return cluster.node(Math.toIntExact(id));
  }
}
