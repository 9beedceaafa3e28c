package io.halcyon.raftstorage.ratis.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.testing.Eventually;
import io.halcyon.raftstorage.transport.LinkFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a follower acknowledges only entries that are on its disk, however often they are
/// resent (docs/internals/raft-and-ratis.md#disk-faults).
class DurableAppendGuardIT {
  private final CompletableFuture<Void> diskWorks = new CompletableFuture<>();
  private RaftRpcCluster cluster;
  private RaftGroupId group;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new RaftRpcCluster(directory, 3, 1, false);
    group = cluster.group(0);
    cluster.write(group, "first");
    for (NodeId node : cluster.members.keySet()) {
      Eventually.holds(node + " has it", () -> cluster.values(node, group).contains("first"));
    }
  }

  @AfterEach
  void stop() throws IOException {
    diskWorks.complete(null);
    cluster.close();
  }

  @Test
  void anEntryThatIsSentAgainIsNotConfirmedFromMemory() throws Exception {
    NodeId follower = besides(List.of(cluster.awaitLeader(group)));
    stall(follower);

    assertNoMajorityWith(follower);
  }

  /// Ratis's flush index keeps its old value until the old entries are truncated on disk.
  @Test
  void anEntryThatReplacesASyncedOneIsNotConfirmedFromMemory() throws Exception {
    NodeId deposed = cluster.awaitLeader(group);
    var log = cluster.member(deposed).server.getDivision(group).getRaftLog();
    cluster.filter((from, to) -> !from.equals(deposed) && !to.equals(deposed));
    for (int i = 0; i < 20; i++) {
      var _ = cluster.submit(deposed, group, "doubtful" + i);
    }
    Eventually.holds("they are synced", () -> log.getFlushIndex() + 1 == log.getNextIndex());
    stall(deposed);
    var _ = cluster.submit(deposed, group, "in the way of the cut");
    Eventually.holds(
        "another leader", () -> cluster.leader(group).filter(n -> !n.equals(deposed)).isPresent());
    cluster.filter(LinkFilter.ALL);
    Eventually.holds("it follows", () -> log.getLastEntryTermIndex().getTerm() == term());

    assertNoMajorityWith(deposed);
  }

  private long term() {
    try {
      var server = cluster.member(cluster.awaitLeader(group)).server;
      return server.getDivision(group).getInfo().getCurrentTerm();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void stall(NodeId node) {
    cluster.disk(node.toString(), group).working = diskWorks;
  }

  private NodeId besides(List<NodeId> nodes) {
    return cluster.members.keySet().stream()
        .filter(n -> !nodes.contains(n))
        .findAny()
        .orElseThrow();
  }

  /// Leaves the leader with one follower whose disk hangs, and asserts that no write commits during
  /// three resends.
  private void assertNoMajorityWith(NodeId stalled) throws Exception {
    NodeId leader = cluster.awaitLeader(group);
    cluster.stop(besides(List.of(leader, stalled)));
    RaftRpcCounters counters = cluster.member(leader).counters;
    long enough = counters.resets.sum() + 3;
    CompletableFuture<RaftClientReply> reply = cluster.submit(leader, group, "on one disk");
    Eventually.holds(
        "an answer, or resends", () -> reply.isDone() || counters.resets.sum() > enough);

    // A leader that has stepped down on a busy machine also responds, with a failure.
    assertThat(reply.state() == Future.State.SUCCESS && reply.join().isSuccess())
        .as("acknowledged while it is on one disk of three")
        .isFalse();
    diskWorks.complete(null);
    cluster.write(group, "on two");
  }
}
