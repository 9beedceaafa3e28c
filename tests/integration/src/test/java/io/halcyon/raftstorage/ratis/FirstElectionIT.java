package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.log.TestEntries;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The child of a split gets its first leader while no election timer is near its end.
class FirstElectionIT {
  private static final List<NodeId> VOTERS = List.of(new NodeId(1), new NodeId(2));

  @Test
  void theReplicaThatCampaignsLeadsWithoutTheElectionTimer(@TempDir Path directory)
      throws IOException {
    try (var nodes =
        RatisNodes.withSettings(
            directory,
            "--election-timeout-min=1h",
            "--election-timeout-max=2h",
            "--step-down-wait=1h")) {
      var cluster = new RatisCluster(nodes);
      byte[] entry = TestEntries.put(7, "k", "v");
      for (NodeId node : VOTERS) {
        nodes.seed(node, cluster.shard(), 100, new EntryReader(entry, 0, entry.length));
        cluster.start(node, VOTERS);
      }

      nodes.host(VOTERS.getLast()).campaign(cluster.shard());

      assertThat(cluster.leader()).isEqualTo(VOTERS.getLast());
    }
  }
}
