package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.id.NodeId;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Triggers an election as soon as Raft allows when a leader has crashed or is silent.
///
/// A Ratis follower sleeps for an election timeout and then checks whether it has received nothing
/// for that long. It therefore stands for election up to *two* timeouts after its leader has
/// failed. A process that exits closes its connections, which reveals the time of the failure. One
/// minimum election timeout later, voters no longer reject pre-votes in the leader's favour. The
/// followers then request pre-votes one after another (Ongaro, "Consensus: Bridging Theory and
/// Practice", 2014, section 9.6), and a follower that would win starts an election. They do the
/// same for a frozen or partitioned leader, which {@link SilentLeaders} detects.
///
/// This is only an optimization: if the leader is alive, the pre-vote fails and changes nothing.
///
/// Thread-safe.
///
/// Without its workaround for Ratis, this test fails:
/// - `HalcyonRpcIT#aLeaderWhoseConnectionsCloseIsReplacedWithoutTheElectionTimer`
final class FastFailover {
  private static final Logger log = LoggerFactory.getLogger(FastFailover.class);

  /// The followers' attempts are staggered by the minimum election timeout divided by this.
  private static final int STAGGER_DIVISOR = 6;

  private final RaftServer server;
  private final PeerRaftRpc rpc;

  FastFailover(RaftServer server, PeerRaftRpc rpc) {
    this.server = server;
    this.rpc = rpc;
  }

  /// Handles the loss of the connection to a node. May block.
  void onDisconnected(NodeId node) {
    replace(node, true);
  }

  /// Handles a node that has sent no append for more than the minimum election timeout. May block.
  void onSilent(NodeId node) {
    replace(node, false);
  }

  private void replace(NodeId node, boolean awaitTimeout) {
    RaftPeerId failedLeader = PeerNames.id(node);
    for (RaftGroupId group : server.getGroupIds()) {
      try {
        RaftServer.Division replica = server.getDivision(group);
        if (follows(replica, failedLeader)) {
          schedulePreVote(replica, failedLeader, awaitTimeout);
        }
      } catch (IOException e) {
        log.atDebug().addKeyValue("group", group).setCause(e).log("closed meanwhile");
      }
    }
  }

  private static boolean follows(RaftServer.Division replica, RaftPeerId leader) {
    DivisionInfo info = replica.getInfo();
    return info.getLifeCycleState().isRunning()
        && info.isFollower()
        && leader.equals(info.getLeaderId());
  }

  private void schedulePreVote(
      RaftServer.Division replica, RaftPeerId failedLeader, boolean awaitTimeout) {
    List<RaftPeerId> candidates =
        replica.getRaftConf().getCurrentPeers().stream()
            .map(RaftPeer::getId)
            .filter(voter -> !voter.equals(failedLeader))
            .sorted(Comparator.comparing(RaftPeerId::toString))
            .toList();
    int position = candidates.indexOf(server.getId());
    if (position >= 0) {
      long minTimeoutMillis = replica.properties().minRpcTimeoutMs();
      long staggerMillis = minTimeoutMillis / STAGGER_DIVISOR;
      CompletableFuture.delayedExecutor(
              (awaitTimeout ? minTimeoutMillis : 0) + staggerMillis / 2 + position * staggerMillis,
              TimeUnit.MILLISECONDS,
              rpc.blocking())
          .execute(() -> requestPreVotes(replica, failedLeader, candidates));
    }
  }

  private void requestPreVotes(
      RaftServer.Division replica, RaftPeerId failedLeader, List<RaftPeerId> candidates) {
    TermIndex last =
        follows(replica, failedLeader) ? replica.getRaftLog().getLastEntryTermIndex() : null;
    if (last == null) {
      return;
    }
    // With the replica's own vote, this many form a quorum of all voters, including the failed
    // leader.
    AtomicInteger missing = new AtomicInteger((candidates.size() + 1) / 2);
    for (RaftPeerId voter : candidates) {
      if (!voter.equals(server.getId())) {
        rpc.blocking().execute(() -> requestPreVote(replica, voter, last, missing));
      }
    }
  }

  private void requestPreVote(
      RaftServer.Division replica, RaftPeerId voter, TermIndex last, AtomicInteger missing) {
    var preVote = ElectionRequests.preVote(replica, voter, last);
    try {
      if (rpc.requestVote(preVote).getServerReply().getSuccess()
          && missing.decrementAndGet() == 0) {
        startElection(replica, last);
      }
    } catch (IOException e) {
      log.atDebug().addKeyValue("voter", voter).setCause(e).log("left to the election timer");
    }
  }

  /// Starts an election as if the leader had transferred its leadership. Ratis rejects the request
  /// once the term of the last entry is over.
  private void startElection(RaftServer.Division replica, TermIndex last) throws IOException {
    RaftPeerId leader = replica.getInfo().getLeaderId();
    // A replica whose disk is behind could win, but not lead yet. Ratis's timer waits too.
    if (leader != null && rpc.inbound().writing(replica.getMemberId().getGroupId()).isDone()) {
      rpc.startLeaderElection(ElectionRequests.timeoutNow(replica, leader, server.getId(), last));
    }
  }
}
