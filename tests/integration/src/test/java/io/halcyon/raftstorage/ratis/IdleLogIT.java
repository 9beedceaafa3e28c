package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Logs far below their bounds are purged once their shard is idle.
@Tag("release")
class IdleLogIT {
  private static final List<NodeId> VOTERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final long IDLE_BYTES_MAX = 200 * 1024;

  /// Fills one segment and half of the next.
  private static final int BURST = 30;

  private static final int VALUE_BYTES = 100_000;

  @AutoClose private static RatisNodes nodes;

  private RatisCluster cluster;
  private int written;

  @BeforeAll
  static void startNodes(@TempDir Path directory) {
    nodes = RatisNodes.withSettings(directory, "--idle-purge-after=2s");
  }

  @BeforeEach
  void newShard() {
    cluster = new RatisCluster(nodes);
  }

  @Test
  void allReplicasPurgeTheirLogsAndSurviveACrash() {
    start();
    write(BURST);

    cluster.await(
        "small logs", () -> VOTERS.stream().allMatch(node -> logBytes(node) < IDLE_BYTES_MAX));
    var images = VOTERS.stream().map(node -> nodes.image(node, cluster.shard())).toList();
    VOTERS.forEach(cluster::stop);
    images.forEach(CrashImage::restore);
    start();

    awaitEverything(write(1));
  }

  @Test
  void anAbsentFollowerCatchesUpFromTheLogOfAnyReplica() {
    start();
    awaitEverything(write(BURST));
    NodeId leader = cluster.leader();
    List<NodeId> followers = VOTERS.stream().filter(node -> !node.equals(leader)).toList();
    cluster.stop(followers.getFirst());
    long last = write(BURST);

    for (NodeId present : List.of(leader, followers.getLast())) {
      cluster.await("a purge at " + present, () -> cluster.purgedBeyond(present, 1));
      assertThat(logBytes(present)).isGreaterThan(BURST * VALUE_BYTES);
    }
    cluster.stop(leader);
    cluster.start(followers.getFirst(), VOTERS);
    cluster.leader();
    cluster.start(leader, VOTERS);

    awaitEverything(last);
  }

  /// Checkpoints never arrive, so a replica that needs one fails the test.
  private void start() {
    nodes.holdFetches(cluster.shard());
    VOTERS.forEach(node -> cluster.start(node, VOTERS));
  }

  /// Returns the index of the last entry.
  private long write(int count) {
    long index = 0;
    for (int end = written + count; written < end; ) {
      NodeId leader = cluster.leader();
      var entry = new EntryWriter().begin(cluster.listener(leader).ledTerm);
      entry.put(key(written), written + 1, 0, new byte[VALUE_BYTES], 0, VALUE_BYTES);
      if (cluster.log(leader).propose(entry.finish(0, 0)).join()
          instanceof Outcome.Applied applied) {
        index = applied.index();
        written++;
      }
    }
    return index;
  }

  private void awaitEverything(long index) {
    for (NodeId node : VOTERS) {
      cluster.await(
          "all entries at " + node, () -> cluster.log(node).store().appliedIndex() >= index);
      for (int i = 0; i < written; i++) {
        assertThat(cluster.log(node).store().newest(key(i)))
            .as("key %d at %s", i, node)
            .isNotNull();
      }
    }
  }

  private static byte[] key(int number) {
    return new byte[] {1, (byte) number};
  }

  private long logBytes(NodeId node) {
    return cluster.log(node).status().progress().logBytes();
  }
}
