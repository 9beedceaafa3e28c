package io.halcyon.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.testkit.ClusterBuilder;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Clusters for tests of locks, which do not outlast a change of leader.
final class SteadyCluster {
  private static final int POLLS_MAX = 1_200;

  private SteadyCluster() {}

  /// Starts three nodes with three shards, and waits until each has its preferred leader.
  static EmbeddedCluster ofThreeNodes() throws IOException, InterruptedException {
    return start(Halcyon.cluster(3));
  }

  static EmbeddedCluster start(ClusterBuilder builder) throws IOException, InterruptedException {
    EmbeddedCluster cluster = builder.shards(3).readyWithin(Duration.ofMinutes(5)).start();
    awaitPreferredLeaders(cluster);
    return cluster;
  }

  static void awaitPreferredLeaders(EmbeddedCluster cluster) throws InterruptedException {
    for (int polls = 0; !balanced(cluster.admin().cluster()); polls++) {
      assertThat(polls).as("waits for the preferred leaders").isLessThan(POLLS_MAX);
      assertThat(new CountDownLatch(1).await(50, TimeUnit.MILLISECONDS)).isFalse();
    }
  }

  private static boolean balanced(GetClusterResponse cluster) {
    return cluster.getState().getShardsList().stream()
        .filter(shard -> shard.getId() != 0)
        .allMatch(shard -> leader(cluster, shard) == shard.getReplicas(0).getNode());
  }

  /// Returns the node that leads a shard; 0 if none does.
  static long leader(GetClusterResponse cluster, ShardRecord shard) {
    return cluster.getReplicasList().stream()
        .filter(
            replica -> replica.getShard() == shard.getId() && replica.getRole().equals("LEADER"))
        .mapToLong(replica -> replica.getNode())
        .findAny()
        .orElse(0);
  }
}
