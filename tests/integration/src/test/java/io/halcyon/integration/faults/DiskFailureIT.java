package io.halcyon.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.PrometheusText;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests disks that temporarily reject writes. All nodes fail at once, so no other replica has the
/// missing data.
class DiskFailureIT {
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  /// More log entries than a test writes.
  private static final int ENTRIES_MAX = 2_000;

  @TempDir Path directory;

  @Test
  void replicasServeAgainWhenTheirDisksRecover() throws Exception {
    try (var cluster = Halcyon.cluster(3).shards(1).directory(directory).start()) {
      HalcyonClient client = cluster.client().withTimeout(PATIENCE);
      client.put("before", "safe");
      List<Path> inTheWay = new ArrayList<>();
      for (int node = 1; node <= 3; node++) {
        inTheWay.addAll(refuse(node));
      }
      fillLogs(cluster.client());
      // The third replica may never receive the entry that needs a new file, because its leader
      // stops first.
      awaitFailed(cluster, replicas -> replicas >= 2);
      for (Path each : inTheWay) {
        Files.delete(each);
      }

      client.put("after", "safe, too");

      assertThat(client.get("before").map(Entry::text)).contains("safe");
      awaitFailed(cluster, replicas -> replicas == 0);
      cluster.awaitReady(PATIENCE);
    }
  }

  /// Simulates a full disk by creating directories with the names of a node's next log segments.
  private List<Path> refuse(int node) throws IOException {
    List<Path> logs;
    try (Stream<Path> groups = Files.list(directory.resolve("n" + node).resolve("raft/groups"))) {
      logs = groups.map(group -> group.resolve("current")).toList();
    }
    List<Path> inTheWay = new ArrayList<>();
    for (Path log : logs) {
      for (int first = 1; first < ENTRIES_MAX; first++) {
        Path next = log.resolve("log_inprogress_" + first);
        if (!Files.exists(next)) {
          inTheWay.add(Files.createDirectory(next));
        }
      }
    }
    return inTheWay;
  }

  /// Writes until a write fails.
  private static void fillLogs(HalcyonClient client) {
    HalcyonClient hasty = client.withTimeout(Duration.ofSeconds(5));
    String much = "much ".repeat(100_000);
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < ENTRIES_MAX; i++) {
                hasty.put("filling", much);
              }
            })
        .isInstanceOf(HalcyonException.class);
  }

  private static void awaitFailed(EmbeddedCluster cluster, IntPredicate wanted) throws Exception {
    Eventually.matches(
        "the number of failed replicas", PATIENCE, () -> failed(cluster), wanted::test);
  }

  private static int failed(EmbeddedCluster cluster) throws Exception {
    int failed = 0;
    for (int node = 1; node <= 3; node++) {
      failed +=
          (int)
              PrometheusText.of(cluster.node(node).config().httpListen())
                  .value("halcyon_replica_failed{shard=\"1\"}");
    }
    return failed;
  }
}
