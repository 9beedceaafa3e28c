package io.halcyon.node.rebalance;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.placement.SplitPlacement;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.node.replica.ownership.Purge;
import io.halcyon.proto.v1.ClusterState;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the other half's records after a split. Leaders decide when, and each replica rewrites
/// its own files. All replicas of the node share one thread and one {@link PurgeBudget} for that.
///
/// Each method blocks, and is called by one thread at a time.
public final class Purger {
  private static final Logger log = LoggerFactory.getLogger(Purger.class);

  /// Bounds how long one entry with a `PURGE` effect occupies a replica's apply thread.
  static final int PAGE_BYTES = 1 << 20;

  private final ReplicaSet replicas;
  private final ClusterView view;
  private final PurgeBudget budget;

  public Purger(ReplicaSet replicas, ClusterView view, PhysicalClock clock) {
    this.replicas = replicas;
    this.view = view;
    this.budget = new PurgeBudget(clock::monotonicNanos, LockSupport::parkNanos);
  }

  /// Returns whether there may be work; does not block.
  public boolean needed() {
    return replicas.all().stream()
        .anyMatch(replica -> replica.tokenOwnership().purge().isUnfinished());
  }

  /// Starts the purge of the shards that this node leads, by discarding their tokens.
  public void lead() {
    for (Replica replica : replicas.all()) {
      // Read in this order: a split entry sets the tokens before the epoch.
      long epoch = replica.ownedEpoch();
      if (!replica.tokenOwnership().purge().tokens().isEmpty()) {
        var _ = attempt(replica, () -> lead(replica, epoch));
      }
    }
  }

  private boolean lead(Replica leader, long epoch) {
    if (!mayDelete(leader, epoch)) {
      return false;
    }
    RecordWrites.await(leader.shard(), leader.tokenOwnership().purge().discard(epoch));
    return true;
  }

  /// Returns whether the purge may proceed. Nothing is deleted before a quorum of the child's
  /// replicas has the data.
  private boolean mayDelete(Replica replica, long epoch) {
    ClusterState state = view.current();
    return replica.isLeading()
        && replica.ownedEpoch() == epoch
        && state.getRing().getEpoch() >= epoch
        && !SplitPlacement.isSplitting(state, replica.shard().value());
  }

  /// Rewrites the files of this node's replicas, until each is purged or has to wait.
  public void rewrite() {
    // A native call that takes seconds must not pin the carrier of a virtual thread.
    Thread thread = Thread.ofPlatform().daemon().name("halcyon-purge").start(this::rewriteInTurns);
    try {
      thread.join();
    } catch (InterruptedException e) {
      thread.interrupt();
      Thread.currentThread().interrupt();
    }
  }

  /// The replicas take turns. The halves of a split share their files, whose space is free only
  /// when both have replaced them.
  private void rewriteInTurns() {
    for (boolean advanced = true; advanced; ) {
      advanced = false;
      for (Replica replica : replicas.all()) {
        if (replica.problem() == null && !Thread.currentThread().isInterrupted()) {
          advanced |= attempt(replica, () -> rewriteSome(replica));
        }
      }
    }
  }

  private boolean rewriteSome(Replica replica) {
    Purge purge = replica.tokenOwnership().purge();
    if (purge.hasDiscardedRecords()) {
      if (!budget.spend(() -> replica.store().splits().purge().step(budget::pause))) {
        return false;
      }
    } else if (purge.isCompactionDue()) {
      purge.compact();
    } else {
      return false;
    }
    if (!purge.isUnfinished()) {
      log.atInfo().addKeyValue("shard", replica.shard()).log("records of the other half purged");
    }
    return true;
  }

  /// Returns whether the work has advanced.
  private static boolean attempt(Replica replica, BooleanSupplier work) {
    try {
      return work.getAsBoolean();
    } catch (HalcyonException e) {
      log.atInfo()
          .addKeyValue("shard", replica.shard())
          .addKeyValue("failure", e.failure().message())
          .log("purge postponed");
      return false;
    }
  }
}
