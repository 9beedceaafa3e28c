package io.halcyon.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.Scan;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two of four nodes are lost: some shards keep their majority, others do not.
@Timeout(400)
class RecoverCommandIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int KEYS = 40;

  @TempDir Path directory;

  private static Run recover(Object... words) {
    return Run.halcyon(
        Stream.concat(Stream.of("recover"), Stream.of(words).map(String::valueOf)).toList());
  }

  private Path report(EmbeddedNode node) throws IOException {
    Run run = recover("inspect", "--data", node.config().data());
    assertThat(run.code()).as(run.err()).isZero();
    return Files.writeString(directory.resolve(node.number() + ".report"), run.out());
  }

  @Test
  void survivingNodesServeTheirDataAndRegainFullReplication() throws IOException {
    try (EmbeddedCluster cluster = Halcyon.cluster(4).shards(3).start()) {
      IntStream.range(0, KEYS).forEach(i -> cluster.client().put("key" + i, "before"));
      awaitAppliedEverywhere(cluster);
      Path data = cluster.node(1).config().data();
      assertThat(recover("inspect", "--data", data).err()).contains("in use by another node");
      String lost = "--lost=" + id(cluster.node(2)) + "," + id(cluster.node(3));
      cluster.nodes().parallelStream().forEach(EmbeddedNode::kill);

      Path first = report(cluster.node(1));
      Path fourth = report(cluster.node(4));
      assertThat(recover("plan", first, fourth).out()).contains("all kept", "the last may be lost");
      assertThat(recover("apply", "--data", data, "--lost=n9", first, fourth).err())
          .contains("the nodes without a report are");
      // The first one twice, as after a crash.
      for (int node : List.of(1, 4, 1)) {
        Run run =
            recover("apply", "--data", cluster.node(node).config().data(), lost, first, fourth);
        assertThat(run.code()).as(run.err()).isZero();
      }
      cluster.node(1).start();
      cluster.node(4).start();
      cluster.awaitReady(PATIENCE);
      assertThat(cluster.client().scan(Scan.prefix("key")).toList()).hasSize(KEYS);
      IntStream.range(0, KEYS).forEach(i -> cluster.client().put("key" + i, "after"));

      cluster.addNode();
      await(cluster, RecoverCommandIT::whole);
      cluster.node(1).stop();
      assertThat(cluster.client().scan(Scan.prefix("key")).toList())
          .hasSize(KEYS)
          .allMatch(entry -> entry.text().equals("after"));
      assertThat(recover("apply", "--data", data, lost, first, fourth).err())
          .contains("as it is now");
    }
  }

  private static NodeId id(EmbeddedNode node) {
    return node.running().orElseThrow().id().orElseThrow();
  }

  private static void awaitAppliedEverywhere(EmbeddedCluster cluster) {
    await(
        cluster,
        now ->
            whole(now)
                && now.getReplicasList().stream()
                        .filter(replica -> replica.getShard() != 0)
                        .map(replica -> replica.getShard() + "@" + replica.getAppliedIndex())
                        .distinct()
                        .count()
                    == now.getState().getShardsCount() - 1);
  }

  private static boolean whole(GetClusterResponse cluster) {
    return cluster.getState().getShardsList().stream()
            .allMatch(shard -> !shard.hasMove() && shard.getReplicasCount() == 3)
        && cluster.getReplicasList().stream().allMatch(replica -> replica.getProblem().isEmpty());
  }

  private static void await(EmbeddedCluster cluster, Predicate<GetClusterResponse> condition) {
    Eventually.matches("the cluster's status", () -> cluster.admin().cluster(), condition);
  }
}
