package io.halcyon.integration.cluster;

import io.halcyon.core.testing.Eventually;
import io.halcyon.node.NodeConfig;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests a node that restarts at another IP address, as a pod does, while its host name still
/// resolves to the old one.
@Tag("environment") // a second loopback address, as on Linux
class MovedNodeIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String ELSEWHERE = "127.0.0.2";

  @Test
  @Timeout(180)
  void nodesAndRoutersReachAMovedNodeDespiteStaleDns() throws IOException, InterruptedException {
    try (EmbeddedCluster cluster = Halcyon.cluster(3).shards(3).tls().start()) {
      EmbeddedNode first = cluster.node(1);
      first.stop();
      first.start(elsewhere(first.config()));
      cluster.awaitReady(PATIENCE);

      // Wait until the moved node leads a data shard, which no other node then serves.
      long moved = first.running().orElseThrow().id().orElseThrow().value();
      Eventually.holds(
          "the moved node leads a data shard",
          () ->
              cluster.admin().cluster().getReplicasList().stream()
                  .anyMatch(replica -> replica.getShard() > 0 && leadsAt(replica, moved)));
      for (int i = 0; i < 30; i++) {
        cluster.client().put("key" + i, "value");
      }
    }
  }

  private static boolean leadsAt(ReplicaStatus replica, long node) {
    return replica.getNode() == node && replica.getLeaderNode() == node;
  }

  private static NodeConfig elsewhere(NodeConfig config) {
    return new NodeConfig(
        config.data(),
        config.rpcListen().replace("127.0.0.1", ELSEWHERE),
        config.peerListen().replace("127.0.0.1", ELSEWHERE),
        config.httpListen(),
        "localhost",
        ELSEWHERE,
        config.tls(),
        config.labels(),
        config.clock(),
        config.membership(),
        config.liveness(),
        config.replica(),
        config.raft(),
        config.peer(),
        config.storage(),
        config.scrub(),
        config.placement(),
        config.sharding(),
        config.traceEndpoint());
  }
}
