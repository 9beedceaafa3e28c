package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.log.ReplicatedLogContract;
import io.halcyon.raftstorage.log.TestCluster;
import io.halcyon.raftstorage.log.TestEntries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The contract of the replicated log, kept by Ratis.
@Tag("smoke")
class RatisLogIT extends ReplicatedLogContract {
  @TempDir static Path shared;
  private static RatisNodes nodes;

  @BeforeAll
  static void startNodes() {
    nodes = new RatisNodes(shared);
  }

  @AfterAll
  static void stopNodes() {
    nodes.close();
  }

  @Override
  protected TestCluster cluster(Path directory, List<NodeId> members) {
    return new RatisCluster(nodes);
  }

  @Test
  void aReplicaThatHasJustJoinedCanBeLostAndReplaced() {
    var cluster = new RatisCluster(nodes);
    List<NodeId> two = List.of(new NodeId(1), new NodeId(2));
    two.forEach(node -> cluster.start(node, two));
    NodeId leader = cluster.leader();
    cluster.log(leader).propose(TestEntries.put(cluster.listener(leader).ledTerm, "k", "v")).join();
    NodeId lost = new NodeId(3);
    List<NodeId> three = List.of(two.getFirst(), two.getLast(), lost);
    cluster.start(lost, List.of());
    change(cluster, two, List.of(lost));
    change(cluster, three, List.of());
    cluster.stop(lost);
    NodeId next = new NodeId(4);
    cluster.start(next, List.of());

    change(cluster, three, List.of(next));
    // Once more, when the lost one is surely behind.
    change(cluster, three, List.of());
    change(cluster, three, List.of(next));
  }

  private static void change(RatisCluster cluster, List<NodeId> voters, List<NodeId> learners) {
    assertThat(cluster.log(cluster.leader()).changeMembers(voters, learners))
        .succeedsWithin(Duration.ofSeconds(60));
  }
}
