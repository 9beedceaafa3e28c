package io.halcyon.raftstorage.ratis;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.log.ReplicatedLog.Outcome;
import io.halcyon.raftstorage.log.TestEntries;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A follower restarts on an older copy of its files, so it lacks entries that it has acknowledged.
class OlderDiskIT {
  private static final List<NodeId> VOTERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  @TempDir static Path directory;
  private static RatisNodes nodes;

  private RatisCluster cluster;
  private NodeId leader;
  private NodeId restored;
  private NodeId other;
  private CrashImage older;

  @BeforeAll
  static void startNodes() {
    var config = ConfigLoader.of("", RatisNodes.SMALL).flags(List.of("--apply-timeout=8s"));
    nodes = new RatisNodes(directory, config.load().value(), SystemClock.INSTANCE);
  }

  @AfterAll
  static void stopNodes() {
    nodes.close();
  }

  @BeforeEach
  void copyAFollowersFiles() {
    cluster = new RatisCluster(nodes);
    VOTERS.forEach(node -> cluster.start(node, VOTERS));
    leader = cluster.leader();
    List<NodeId> followers = VOTERS.stream().filter(node -> !node.equals(leader)).toList();
    restored = followers.getFirst();
    other = followers.getLast();
    write("first", 1);
    followers.forEach(node -> awaitKey(node, "first"));
    older = nodes.image(restored, cluster.shard());
  }

  @AfterEach
  void stopShard() {
    nodes.isolate(List.of());
    VOTERS.forEach(cluster::stop);
  }

  private void write(String key, int bytes) {
    long term = cluster.listener(leader).ledTerm;
    var outcome = cluster.log(leader).propose(TestEntries.put(term, key, "x".repeat(bytes)));
    assertThat(outcome.join()).isInstanceOf(Outcome.Applied.class);
  }

  private void awaitKey(NodeId node, String key) {
    long index = cluster.log(leader).status().progress().lastIndex();
    cluster.await(key + " at " + node, () -> cluster.log(node).status().appliedIndex() >= index);
    assertThat(TestEntries.read(cluster.log(node).store(), key)).isNotNull();
  }

  private void loseAcknowledgedEntries(int bytes) {
    for (int i = 0; i < 5; i++) {
      write("lost" + i, bytes);
    }
    awaitKey(restored, "lost4");
    cluster.stop(restored);
    older.restore();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void itCatchesUpUnderTheSameLeader(int laterWrites) {
    long term = cluster.log(leader).status().term();
    loseAcknowledgedEntries(1);
    for (int i = 0; i < laterWrites; i++) {
      write("later" + i, 1);
    }

    cluster.start(restored, VOTERS);

    awaitKey(restored, "lost4");
    assertThat(cluster.log(restored).status().term()).isEqualTo(term);
  }

  @Test
  void itFetchesACheckpointIfTheLeaderHasPurgedTheLostEntries() {
    loseAcknowledgedEntries(9_000);
    purgeLeadersLog();
    RatisNodes.Held fetches = nodes.holdFetches(cluster.shard());

    cluster.start(restored, VOTERS);
    cluster.await("a fetch", () -> fetches.waiting() > 0);
    fetches.letGo();

    awaitKey(restored, "lost4");
  }

  private void purgeLeadersLog() {
    var store = cluster.log(leader).store();
    store.flush();
    var log = requireNonNull(nodes.host(leader).division(cluster.shard())).getRaftLog();
    var _ = log.purge(store.durableIndex()).join();
  }

  /// Only the leader still has the lost entries, so the two followers must not elect each other.
  @Test
  void itHelpsToElectNoLeaderThatLacksCommittedEntries() {
    cluster.stop(other);
    loseAcknowledgedEntries(9_000);
    purgeLeadersLog();
    RatisNodes.Held fetches = nodes.holdFetches(cluster.shard());
    cluster.start(restored, VOTERS);
    cluster.await("a fetch", () -> cluster.home(restored).receiving());
    nodes.isolate(List.of(leader));
    fetches.refuse(Integer.MAX_VALUE);
    fetches.letGo();

    cluster.start(other, VOTERS);
    cluster.await(
        "a replica that reports no progress, or a leader",
        () -> cluster.log(other).stuck() || isLed(other) || isLed(restored));
    assertThat(List.of(other, restored)).noneMatch(this::isLed);

    fetches.refuse(0);
    nodes.isolate(List.of());
    VOTERS.forEach(node -> awaitKey(node, "lost4"));
    cluster.await("the end of the report", () -> !cluster.log(other).stuck());
  }

  private boolean isLed(NodeId node) {
    return cluster.listener(node).ledTerm > 0;
  }
}
