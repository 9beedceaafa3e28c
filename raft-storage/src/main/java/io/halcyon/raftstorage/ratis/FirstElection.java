package io.halcyon.raftstorage.ratis;

import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.ratis.rpc.ElectionRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Elects the first leader of a split's child without waiting for an election timeout.
///
/// The replicas open at slightly different times, so one of them polls the others for pre-votes and
/// starts an election once it has a quorum. This is only an optimization: Ratis's timer runs as
/// well.
///
/// Without its workaround for Ratis, this test fails:
/// - `FirstElectionIT#theReplicaThatCampaignsLeadsWithoutTheElectionTimer`
final class FirstElection {
  private static final Logger log = LoggerFactory.getLogger(FirstElection.class);
  private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();
  private static final int POLLS_MAX = 300;

  private final RaftServer.Division replica;
  private final TermIndex last;

  /// @param checkpoint the position at which the group's log begins
  FirstElection(RaftServer.Division replica, AppliedPosition checkpoint) {
    this.replica = replica;
    this.last = TermIndex.valueOf(checkpoint.term(), checkpoint.index());
  }

  void start() {
    List<RaftPeerId> voters =
        replica.getRaftConf().getCurrentPeers().stream().map(RaftPeer::getId).toList();
    var missing = new AtomicInteger(voters.size() / 2 + 1);
    for (RaftPeerId voter : voters) {
      Thread.startVirtualThread(() -> {
        if ((voter.equals(replica.getId()) || awaitPreVote(voter))
            && missing.decrementAndGet() == 0) {
          stand();
        }
      });
    }
  }

  private boolean awaitPreVote(RaftPeerId voter) {
    for (int poll = 0; poll < POLLS_MAX && undecided(); poll++) {
      try {
        return replica
            .getRaftServer()
            .getServerRpc()
            .requestVote(ElectionRequests.preVote(replica, voter, last))
            .getServerReply()
            .getSuccess();
      } catch (IOException e) {
        log.atTrace().addKeyValue("voter", voter).setCause(e).log("the voter is not open yet");
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    return false;
  }

  private boolean undecided() {
    return replica.getInfo().isAlive() && replica.getInfo().getCurrentTerm() == last.getTerm();
  }

  /// Ratis ignores the request if a later term has begun.
  private void stand() {
    try {
      replica
          .getRaftServer()
          .getServerRpc()
          .startLeaderElection(
              ElectionRequests.timeoutNow(replica, replica.getId(), replica.getId(), last));
    } catch (IOException e) {
      log.atDebug().setCause(e).log("left to the election timer");
    }
  }
}
