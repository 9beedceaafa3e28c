package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.log.LogStatus.Role;
import io.halcyon.raftstorage.log.RecordingListener;
import io.halcyon.raftstorage.log.TestEntries;
import io.halcyon.raftstorage.ratis.internal.RatisProbe;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica that stops applying its log says so, does not lead, and can be closed.
class StalledApplyIT {
  private static final List<NodeId> VOTERS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  @AutoClose private static RatisNodes nodes;

  private RatisCluster cluster;

  @BeforeAll
  static void startNodes(@TempDir Path directory) {
    nodes = RatisNodes.withSettings(directory, "--apply-timeout=2s");
  }

  @BeforeEach
  void startShard() {
    cluster = new RatisCluster(nodes);
    VOTERS.forEach(node -> cluster.start(node, VOTERS));
  }

  @Test
  void aLeaderThatWaitsForAMissingEntryStopsAndCanBeOpenedAgain() {
    NodeId stalled = cluster.leader();
    RaftServer.Division division =
        Objects.requireNonNull(nodes.host(stalled).division(cluster.shard()));
    propose(stalled, "k");
    cluster.await("the entry", () -> cluster.listener(stalled).keys().contains("k"));
    cluster.await(
        "an idle apply thread",
        () -> RatisProbe.applyThread(division).getState() == Thread.State.TIMED_WAITING);
    // The apply thread now wants an entry before the log's first.
    RatisProbe.setAppliedIndex(division, -2);
    propose(stalled, "later");

    awaitReplacement(stalled);
    cluster.stop(stalled);
    cluster.start(stalled, VOTERS);

    cluster.await("the replay", () -> cluster.listener(stalled).keys().contains("later"));
  }

  @Test
  void anApplyThreadThatNeverReturnsEndsTheLeadershipAndThenTheServer() {
    NodeId stalled = cluster.leader();
    var released = new CompletableFuture<Void>();
    cluster.listener(stalled).beforeEach = released::join;
    try {
      propose(stalled, "k");

      awaitReplacement(stalled);

      CompletableFuture<Failure> death = nodes.host(stalled).whenDead();
      cluster.await("the server's end", death::isDone);
      assertThat(death.join().message()).contains(cluster.shard().toString(), "applying");
    } finally {
      released.complete(null);
    }
  }

  @Test
  void anApplyThreadThatFailsDuringTheCloseEnds() {
    NodeId leader = cluster.leader();
    RaftServer.Division division =
        Objects.requireNonNull(nodes.host(leader).division(cluster.shard()));
    long second = division.getRaftLog().getNextIndex() + 1;
    var released = new CompletableFuture<Void>();
    cluster.listener(leader).beforeEach = released::join;
    Thread closer = Thread.ofPlatform().daemon().unstarted(() -> cluster.stop(leader));
    try {
      propose(leader, "held");
      propose(leader, "never applied");
      cluster.await("the commits", () -> division.getRaftLog().getLastCommittedIndex() >= second);
      closer.start();
      cluster.await("the close", () -> division.getInfo().getLifeCycleState().isClosingOrClosed());
      RatisProbe.failApplyThread(division);
    } finally {
      released.complete(null);
    }

    cluster.await("the end of the close", () -> !closer.isAlive());
    cluster.start(leader, VOTERS);
    cluster.await("the replay", () -> cluster.listener(leader).keys().contains("never applied"));
  }

  /// Ratis joins that thread while it holds the lock, which an eviction needs.
  @Test
  void theEvictionThreadEndsBeforeTheLogTakesItsLockToClose() {
    NodeId leader = cluster.leader();
    var log =
        (RaftLogBase)
            Objects.requireNonNull(nodes.host(leader).division(cluster.shard())).getRaftLog();
    cluster.await("all is committed", () -> log.getLastCommittedIndex() + 1 == log.getNextIndex());
    Thread closer = Thread.ofPlatform().daemon().unstarted(() -> cluster.stop(leader));

    try (var _ = log.readLock()) {
      closer.start();
      cluster.await("the eviction thread's end", () -> RatisProbe.evictionClosed(log));
    }

    cluster.await("the end of the close", () -> !closer.isAlive());
  }

  private void propose(NodeId leader, String key) {
    var _ =
        cluster.log(leader).propose(TestEntries.put(cluster.listener(leader).ledTerm, key, "v"));
  }

  private void awaitReplacement(NodeId stalled) {
    RecordingListener listener = cluster.listener(stalled);
    cluster.await("the report", () -> !listener.failures.isEmpty());
    assertThat(listener.failures).singleElement().isInstanceOf(Failure.Unavailable.class);
    assertThat(listener.failures.getFirst().message()).contains("does not apply its log");
    cluster.await("the stop", () -> cluster.log(stalled).status().role() == Role.STOPPED);
    assertThat(cluster.leader()).isNotEqualTo(stalled);
  }
}
