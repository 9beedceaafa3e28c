package io.halcyon.node.replica.state;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.raftstorage.log.RemovalFailures;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.txn.bound.LogBound;
import java.util.Comparator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A replica's role in its shard: it leads in a term, follows, or has stopped after a failure.
///
/// Thread-safe. Another thread can end a term at any time, so an operation keeps the {@link
/// LeaderState} with which it began, and compares it with {@link #leader} before it responds.
public final class ReplicaRole {
  private static final Logger log = LoggerFactory.getLogger(ReplicaRole.class);

  private final ShardId shard;
  private final LogHandle logHandle;
  private final LogBound bound;
  private final Lease lease;
  private final ShardExecutor executor;
  private final Consumer<Failure> onStopped;
  private volatile @Nullable LeaderState leader;
  private volatile @Nullable NodeId leaderHint;
  private volatile @Nullable Failure problem;

  /// @param executor is woken when a term ends, so that it fails the queued requests
  /// @param onStopped called when the replica has stopped permanently
  public ReplicaRole(
      ShardId shard,
      LogHandle logHandle,
      LogBound bound,
      Lease lease,
      ShardExecutor executor,
      Consumer<Failure> onStopped) {
    this.shard = shard;
    this.logHandle = logHandle;
    this.bound = bound;
    this.lease = lease;
    this.executor = executor;
    this.onStopped = onStopped;
  }

  public ShardId shard() {
    return shard;
  }

  public boolean isSystem() {
    return shard.equals(ShardId.SYSTEM);
  }

  /// Returns the state of the term in which this replica leads; null if it does not.
  public @Nullable LeaderState leader() {
    return leader;
  }

  public void setLeaderState(@Nullable LeaderState state) {
    leader = state;
  }

  public @Nullable NodeId leaderHint() {
    return leaderHint;
  }

  public void setLeaderHint(@Nullable NodeId node) {
    leaderHint = node;
  }

  /// Returns why the replica has stopped; null while it is healthy.
  public @Nullable Failure problem() {
    return problem;
  }

  /// Returns whether the term's first entry is applied, so that its low-water mark is known (C1).
  public boolean isBoundReady() {
    return bound.isReady();
  }

  /// Returns whether an applied bound lets the leader of `term` serve `timestamp` (C1).
  public boolean boundCovers(long term, long timestamp) {
    return bound.covers(term, timestamp);
  }

  /// Returns whether this replica leads and serves.
  public boolean isLeading() {
    return leader != null && bound.isReady();
  }

  /// Returns the term in which this replica leads and serves, 0 if it does not.
  public long servingTerm() {
    LeaderState state = leader;
    return state == null || !bound.isReady() ? 0 : state.term;
  }

  /// Returns why the node's lease does not allow a leader to begin an operation (C4), or null.
  public @Nullable Failure checkLease() {
    if (lease.valid() || isSystem()) {
      return null;
    }
    return leader == null ? notLeader() : lease.refusal();
  }

  /// Stops serving in a term whose log has become uncertain. The next term starts clean.
  public void abandonTerm(LeaderState state) {
    if (leader != state) {
      return;
    }
    leader = null;
    log.atWarn().addKeyValue("shard", shard).addKeyValue("term", state.term).log("term distrusted");
    transferToBestFollower();
    executor.schedule();
  }

  /// Transfers leadership to another replica. After a failure, the node's periodic tasks retry.
  private void transferToBestFollower() {
    ReplicatedLog current = logHandle.getIfOpen();
    if (current != null) {
      // The most advanced follower responded last, so it is unlikely to be the dead one.
      current.status().membership().followers().stream()
          .max(Comparator.comparingLong(LogStatus.FollowerProgress::matchIndex))
          .ifPresent(follower -> {
            var _ = current.transferLeadership(follower.node());
          });
    }
  }

  /// Stops the replica permanently. Only the first failure counts.
  public void onStoreFailure(Failure failure) {
    if (problem == null) {
      problem = failure;
      leader = null;
      (RemovalFailures.mayBeRemoval(shard, failure) ? log.atWarn() : log.atError())
          .addKeyValue("shard", shard)
          .addKeyValue("failure", failure.message())
          .log("replica stopped");
      onStopped.accept(failure);
      transferToBestFollower();
      executor.schedule();
    }
  }

  public Failure notLeader() {
    return new Failure.NotLeader(shard, leaderHint);
  }
}
