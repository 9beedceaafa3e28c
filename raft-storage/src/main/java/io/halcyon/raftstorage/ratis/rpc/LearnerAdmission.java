package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.raftstorage.ratis.internal.RatisInternals;
import java.util.concurrent.Executor;
import org.apache.ratis.server.leader.LogAppender;

/// Completes the addition of a replica to a group as soon as the replica responds.
///
/// Ratis adds even a learner only after it has caught up, which takes hours for a large store.
/// Meanwhile it refuses other membership changes and leadership transfers. It would then treat the
/// replica as bootstrapping for the rest of the leader's term, even once it votes, and has no
/// public API to change that. Halcyon's callers decide when a learner may vote.
///
/// Ratis also checks a joining replica for a timeout only when the replica responds, or when the
/// leader is idle. A busy leader would refuse all other membership changes forever.
///
/// Without its workarounds for Ratis, these tests fail:
/// - `LongFetchIT#aVoterCanBeTakenOutWhileANewReplicaIsFetched`
/// - `HalcyonRpcIT#aBusyLeaderGivesUpAJoinerThatDoesNotAnswer`
final class LearnerAdmission {
  private LearnerAdmission() {}

  /// Marks an appender's follower, which has responded, as caught up.
  ///
  /// @param blocking the executor on which to wait for the group's lock
  static void admit(LogAppender appender, Executor blocking) {
    if (isJoining(appender)) {
      blocking.execute(() -> admitNow(appender));
    }
  }

  /// The check can be requested only while the follower is bootstrapping, but must find that it has
  /// caught up. The leader's thread runs the check under the same lock, so it sees both steps.
  private static void admitNow(LogAppender appender) {
    synchronized (appender.getServer()) {
      if (!appender.isRunning()) {
        return;
      }
      check(appender);
      RatisInternals.markCaughtUp(appender.getFollower());
    }
  }

  /// Makes the leader check an appender's follower if that is bootstrapping. Called periodically.
  static void check(LogAppender appender) {
    if (isJoining(appender)) {
      appender.getLeaderState().onFollowerSuccessAppendEntries(appender.getFollower());
    }
  }

  private static boolean isJoining(LogAppender appender) {
    return appender.getLeaderState().isFollowerBootstrapping(appender.getFollower());
  }
}
