package io.halcyon.node.repair;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.proto.internal.v1.ReplaceReplicaRequest;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/// The leader's side of replacing a damaged replica, or of moving a replica: one membership change
/// per step, learner first.
///
/// Raft's safety requires removing a damaged replica. A replica that lost its log has forgotten
/// entries that it acknowledged, and must not count towards a quorum before it has caught up again.
public final class MemberReplacement {
  private static final int CHANGE_SECONDS = 10;

  /// A learner is promoted if, within this many polls, it receives all entries that were committed
  /// before the first poll (Ongaro's thesis, section 4.2.1).
  private static final int POLLS_MAX = 50;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private MemberReplacement() {}

  /// Executes a step at the shard's leader. Does nothing if the step is already done.
  ///
  /// @throws HalcyonException with `NotLeader` on other replicas, or with `Unavailable` if the step
  ///   is not possible yet
  public static void step(Replica leader, NodeId node, ReplaceReplicaRequest.Step step) {
    LogStatus status = leader.status();
    if (!leader.isLeading()) {
      throw new HalcyonException(new Failure.NotLeader(leader.shard(), leader.leaderHint()));
    }
    List<NodeId> members = new ArrayList<>(status.membership().members());
    List<NodeId> learners = new ArrayList<>(status.membership().learners());
    boolean changed =
        switch (step) {
          case REMOVE -> remove(leader, status, node, members, learners);
          case ADD_LEARNER ->
              !members.contains(node) && !learners.contains(node) && learners.add(node);
          case PROMOTE -> promote(leader, status, node, members, learners);
          case OPEN, STEP_UNSPECIFIED, UNRECOGNIZED ->
              throw new HalcyonException(new Failure.Invalid("not a step for a shard's leader"));
        };
    if (changed) {
      // Another caller may have changed the membership during the wait for a learner.
      LogStatus.Membership now = leader.status().membership();
      if (!now.members().equals(status.membership().members())
          || !now.learners().equals(status.membership().learners())) {
        throw new HalcyonException(new Failure.Unavailable("the members have changed meanwhile"));
      }
      change(leader, members, learners);
    }
  }

  /// Removes a node from the lists. If it is the leader, first transfers leadership to the most
  /// advanced follower.
  private static boolean remove(
      Replica leader, LogStatus status, NodeId node, List<NodeId> members, List<NodeId> learners) {
    if (!node.equals(status.leader())) {
      return members.remove(node) || learners.remove(node);
    }
    NodeId successor =
        status.membership().followers().stream()
            .filter(follower -> members.contains(follower.node()) && !follower.node().equals(node))
            .max(Comparator.comparingLong(LogStatus.FollowerProgress::matchIndex))
            .map(LogStatus.FollowerProgress::node)
            .orElseThrow(() ->
                new HalcyonException(
                    new Failure.Invalid("the last member of a shard cannot be removed")));
    await(leader.transferLeadership(successor), "handing the shard over");
    throw new HalcyonException(new Failure.NotLeader(leader.shard(), successor));
  }

  private static boolean promote(
      Replica leader, LogStatus status, NodeId node, List<NodeId> members, List<NodeId> learners) {
    if (members.contains(node)) {
      return false;
    }
    if (!learners.remove(node) || !reaches(leader, node, status.commitIndex())) {
      throw new HalcyonException(
          new Failure.Unavailable("the new replica on node " + node + " is still catching up"));
    }
    return members.add(node);
  }

  private static boolean reaches(Replica leader, NodeId node, long index) {
    for (int poll = 0; poll < POLLS_MAX; poll++) {
      long match =
          leader.status().membership().followers().stream()
              .filter(follower -> follower.node().equals(node))
              .mapToLong(LogStatus.FollowerProgress::matchIndex)
              .findFirst()
              .orElse(0);
      if (match == 0 || match >= index) {
        return match > 0;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return false;
  }

  private static void change(Replica leader, List<NodeId> members, List<NodeId> learners) {
    await(leader.changeMembers(members, learners), "the membership change");
  }

  private static void await(CompletableFuture<Void> change, String what) {
    try {
      change.get(CHANGE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    } catch (TimeoutException e) {
      throw new HalcyonException(new Failure.Unavailable(what + " was not committed in time"));
    } catch (ExecutionException e) {
      throw new HalcyonException(
          new Failure.Unavailable(what + " failed: " + Failures.fromException(e).message()));
    }
  }
}
