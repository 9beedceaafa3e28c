package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.log.TestEntries;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Entry 0 has a log file of its own if a shard's first term ends at once. An empty store also
/// reports index 0, but does not contain that entry.
class FirstEntryIT {
  private static final NodeId NODE = new NodeId(1);
  private static final List<NodeId> ALONE = List.of(NODE);

  @AutoClose private static RatisNodes nodes;

  private RatisCluster cluster;

  @BeforeAll
  static void startNodes(@TempDir Path directory) {
    nodes =
        RatisNodes.withSettings(
            directory,
            "--idle-purge-after=1s",
            "--election-timeout-min=100ms",
            "--election-timeout-max=200ms");
  }

  @BeforeEach
  void newShard() {
    cluster = new RatisCluster(nodes);
  }

  @Test
  void theStoreIsFlushedBeforeEntryZeroIsPurged() {
    startInSecondTerm();
    long written = write("k");

    cluster.await("a purge", () -> cluster.purgedBeyond(NODE, 0));

    assertThat(cluster.log(NODE).store().durableTerm()).isPositive();
    CrashImage image = nodes.image(NODE, cluster.shard());
    cluster.stop(NODE);
    image.restore();
    cluster.start(NODE, ALONE);
    assertThat(write("after")).isGreaterThan(written);
  }

  @Test
  void anEmptyStoreReplaysALogThatHasLostEntryZero() throws IOException {
    startInSecondTerm();
    write("k");
    cluster.stop(NODE);
    Path current =
        StoppedLog.group(nodes.nodeDirectory(NODE), "test", cluster.shard()).resolve("current");
    Files.deleteIfExists(current.resolve("log_0-0"));
    StoreDirectory.deleteTree(nodes.store(NODE, cluster.shard(), ""));
    assertThat(LogSegments.files(current)).containsExactly(current.resolve("log_inprogress_1"));

    cluster.start(NODE, ALONE);
    write("after");

    assertThat(cluster.listener(NODE).keys()).containsExactly("k", "after");
  }

  private void startInSecondTerm() {
    cluster.start(NODE, ALONE);
    cluster.leader();
    cluster.stop(NODE);
    cluster.start(NODE, ALONE);
  }

  /// Returns the entry's index.
  private long write(String key) {
    long term = cluster.listener(cluster.leader()).ledTerm;
    Outcome outcome = cluster.log(NODE).propose(TestEntries.put(term, key, "v")).join();
    assertThat(outcome).isInstanceOf(Outcome.Applied.class);
    return ((Outcome.Applied) outcome).index();
  }
}
