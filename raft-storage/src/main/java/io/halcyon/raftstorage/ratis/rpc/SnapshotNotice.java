package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.raftstorage.transport.PeerFailure;
import io.halcyon.raftstorage.transport.ReplyHandler;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notifies a follower whose next entry the leader has purged to fetch a snapshot, and polls until
/// it has one. One notice is in flight at a time, and it is repeated at each tick during the fetch.
///
/// A follower that is fetching a snapshot rejects all entries, and installs the snapshot only on a
/// notice. It therefore gets notices even if this leader has the entries and only an earlier leader
/// lacked them.
///
/// Owned by the follower's event loop.
///
/// Without its workarounds for Ratis, these tests fail:
/// - `LongFetchIT#aFetchEndsUnderALeaderWhoseLogIsLonger`
/// - `LongFetchIT#aReplicaThatEndsJustWhereTheLeadersLogBeginsGoesOn`
final class SnapshotNotice {
  private static final Logger log = LoggerFactory.getLogger(SnapshotNotice.class);
  private final PipelinedLogAppender appender;
  private final PeerRaftRpc rpc;
  private boolean outstanding;
  private boolean beingFetched;

  /// The index after the snapshot that the follower has just reported; otherwise the invalid index.
  private long afterSnapshot = RaftLog.INVALID_LOG_INDEX;

  SnapshotNotice(PipelinedLogAppender appender, PeerRaftRpc rpc) {
    this.appender = appender;
    this.rpc = rpc;
  }

  /// Records that the follower is fetching a snapshot.
  void beingFetched() {
    beingFetched = true;
  }

  /// Sends a notice if one is needed. Returns whether the follower needs a snapshot instead of
  /// entries, or a notice is still in flight.
  boolean sendIfNeeded() {
    if (outstanding) {
      return true;
    }
    TermIndex firstAvailable =
        logStartsAfterSnapshot() ? null : appender.shouldNotifyToInstallSnapshot();
    if (firstAvailable == null && beingFetched) {
      RaftLog entries = appender.getRaftLog();
      firstAvailable = entries.getTermIndex(entries.getStartIndex());
    }
    if (firstAvailable != null) {
      send(firstAvailable);
    }
    return firstAvailable != null;
  }

  /// Forgets the reported snapshot after a failed append, because the follower's snapshot may have
  /// changed.
  void forgetReportedSnapshot() {
    afterSnapshot = RaftLog.INVALID_LOG_INDEX;
  }

  /// Returns whether the log begins right after the follower's snapshot. Ratis then lacks the
  /// preceding entry, and would repeat the same notice forever.
  private boolean logStartsAfterSnapshot() {
    return afterSnapshot == appender.getFollower().getNextIndex()
        && afterSnapshot == appender.getRaftLog().getStartIndex();
  }

  private void installed(InstallSnapshotReplyProto reply) {
    afterSnapshot = reply.getSnapshotIndex() + 1;
    appender.snapshotInstalled(reply);
  }

  private void send(TermIndex firstAvailable) {
    outstanding = true;
    rpc.counters().snapshotNotices.increment();
    appender.getFollower().updateLastRpcSendTime(false);
    rpc.send(
        appender.follower(),
        RaftCall.SNAPSHOT,
        appender.newInstallSnapshotNotificationRequest(firstAvailable),
        new ReplyHandler() {
          @Override
          public void received(byte[] body) {
            outstanding = false;
            onReply(body);
          }

          @Override
          public void failed(PeerFailure failure) {
            outstanding = false;
            appender.waitForTick();
            log.atInfo()
                .addKeyValue("replica", appender)
                .addKeyValue("failure", failure)
                .log("snapshot notice failed");
          }
        });
  }

  private void onReply(byte[] body) {
    if (!appender.isRunning()) {
      return;
    }
    try {
      handle(ProtoMessage.parse(InstallSnapshotReplyProto.parser(), body));
    } catch (IOException e) {
      appender.waitForTick();
      log.atWarn().addKeyValue("replica", appender).setCause(e).log("malformed snapshot reply");
    }
    appender.schedule();
  }

  private void handle(InstallSnapshotReplyProto reply) {
    var follower = appender.getFollower();
    follower.updateLastRpcResponseTime();
    follower.getErrorState().updateErrorCount(false);
    beingFetched = reply.getResult() == InstallSnapshotResult.IN_PROGRESS;
    switch (reply.getResult()) {
      case SUCCESS -> follower.setAttemptedToInstallSnapshot();
      case ALREADY_INSTALLED -> installed(reply);
      case SNAPSHOT_INSTALLED -> {
        installed(reply);
        if (reply.getSnapshotIndex() + 1 >= appender.getRaftLog().getStartIndex()) {
          finished(InstallSnapshotResult.SUCCESS, reply.getSnapshotIndex());
        }
      }
      case IN_PROGRESS -> appender.waitForTick();
      case NOT_LEADER -> {
        appender.followerTerm(reply.getTerm());
        appender.waitForTick();
      }
      case SNAPSHOT_UNAVAILABLE -> {
        follower.setAttemptedToInstallSnapshot();
        finished(InstallSnapshotResult.SNAPSHOT_UNAVAILABLE, RaftLog.INVALID_LOG_INDEX);
        appender.waitForTick();
      }
      case CONF_MISMATCH, SNAPSHOT_EXPIRED, UNRECOGNIZED -> {
        appender.waitForTick();
        log.atError()
            .addKeyValue("replica", appender)
            .addKeyValue("result", reply.getResult())
            .log("follower refused the snapshot notice");
      }
    }
  }

  private void finished(InstallSnapshotResult result, long index) {
    var machine = appender.getServer().getStateMachine();
    var peer = appender.getFollower().getPeer();
    rpc.blocking().execute(() -> machine.event().notifySnapshotInstalled(result, index, peer));
  }
}
