package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.ratis.ElectionRequests;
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

/// Has a leader that has ended or is silent replaced as soon as Raft allows.
///
/// A follower of Ratis sleeps for an election timeout and then looks whether it has heard nothing
/// for that long, so it stands for election up to *two* timeouts after its leader's end. A process
/// that ends closes its connections, which tells when. One least timeout later, when the voters
/// have stopped being loyal to it, its followers ask for pre-votes (Ongaro, "Consensus: Bridging
/// Theory and Practice", 2014, section 9.6), one after the other, and who would win stands. They do
/// the same for a frozen or cut-off leader, which {@link SilentLeaders} detects.
///
/// Only speed depends on it: if the leader lives, the pre-vote fails and changes nothing.
///
/// Thread-safe.
final class Succession {
  private static final Logger log = LoggerFactory.getLogger(Succession.class);

  /// Followers take their turns this part of the least election timeout apart.
  private static final int TURN_PARTS = 6;

  private final RaftServer server;
  private final PeerRaftRpc rpc;

  Succession(RaftServer server, PeerRaftRpc rpc) {
    this.server = server;
    this.rpc = rpc;
  }

  /// The connection to a node is lost. May block.
  void lost(NodeId node) {
    replace(node, true);
  }

  /// A node has sent no append for more than the least timeout. May block.
  void silent(NodeId node) {
    replace(node, false);
  }

  private void replace(NodeId node, boolean awaitTimeout) {
    RaftPeerId gone = PeerNames.id(node);
    for (RaftGroupId group : server.getGroupIds()) {
      try {
        RaftServer.Division replica = server.getDivision(group);
        if (follows(replica, gone)) {
          awaitTurn(replica, gone, awaitTimeout);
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

  private void awaitTurn(RaftServer.Division replica, RaftPeerId gone, boolean awaitTimeout) {
    List<RaftPeerId> heirs =
        replica.getRaftConf().getCurrentPeers().stream()
            .map(RaftPeer::getId)
            .filter(voter -> !voter.equals(gone))
            .sorted(Comparator.comparing(RaftPeerId::toString))
            .toList();
    int place = heirs.indexOf(server.getId());
    if (place >= 0) {
      long least = replica.properties().minRpcTimeoutMs();
      long turn = least / TURN_PARTS;
      CompletableFuture.delayedExecutor(
              (awaitTimeout ? least : 0) + turn / 2 + place * turn,
              TimeUnit.MILLISECONDS,
              rpc.blocking())
          .execute(() -> canvass(replica, gone, heirs));
    }
  }

  private void canvass(RaftServer.Division replica, RaftPeerId gone, List<RaftPeerId> heirs) {
    TermIndex last = follows(replica, gone) ? replica.getRaftLog().getLastEntryTermIndex() : null;
    if (last == null) {
      return;
    }
    // With its own vote they are a majority of the heirs and the one that is gone.
    AtomicInteger missing = new AtomicInteger((heirs.size() + 1) / 2);
    for (RaftPeerId voter : heirs) {
      if (!voter.equals(server.getId())) {
        rpc.blocking().execute(() -> ask(replica, voter, last, missing));
      }
    }
  }

  private void ask(
      RaftServer.Division replica, RaftPeerId voter, TermIndex last, AtomicInteger missing) {
    var preVote = ElectionRequests.preVote(replica, voter, last);
    try {
      if (rpc.requestVote(preVote).getServerReply().getSuccess()
          && missing.decrementAndGet() == 0) {
        stand(replica, last);
      }
    } catch (IOException e) {
      log.atDebug().addKeyValue("voter", voter).setCause(e).log("left to the election timer");
    }
  }

  /// As if the leader had handed over; Ratis refuses that once the term of the last entry is past.
  private void stand(RaftServer.Division replica, TermIndex last) throws IOException {
    RaftPeerId leader = replica.getInfo().getLeaderId();
    // A replica whose log is still to be cut would, as a leader, count on a wrong flush index.
    // Ratis's timer waits for that, too.
    if (leader != null && !rpc.inbound().isWriting(replica.getMemberId().getGroupId())) {
      server.startLeaderElection(
          ElectionRequests.timeoutNow(replica, leader, server.getId(), last));
    }
  }
}
