package io.halcyon.node.repair;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.internal.v1.ReplaceReplicaRequest.Step;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The damaged node's side of a repair. The replica is removed from the shard's Raft group, its log
/// and store are set aside as evidence, and it rejoins empty as a learner. It becomes a voter again
/// once it has caught up.
///
/// Each step is idempotent and retried until it succeeds, so a repair survives leader changes. If
/// the node restarts meanwhile, it finds the damaged or missing replica again and starts over.
///
/// {@link #run} blocks on a background thread.
public final class ReplicaRepair {
  private static final Logger log = LoggerFactory.getLogger(ReplicaRepair.class);
  private static final long PAUSE_MILLIS = 500;

  /// After this many failed removals, a few elections' worth, the other replicas are assumed to
  /// have no quorum.
  private static final int REFUSALS_BEFORE_RESUME = 16;

  /// The repair's operations on this node's replica.
  public interface LocalReplica {
    /// Closes the replica and sets its files aside.
    void setAside(ShardId shard);

    /// Opens an empty replica that waits to be added as a learner.
    void openEmpty(ShardId shard);

    /// Reopens the replica with its files, if it has stopped and that is safe. Called while the
    /// replica cannot be replaced.
    void resume(ShardId shard) throws InterruptedException;

    /// Called when the replica has caught up and votes again.
    void onRepaired(ShardId shard);
  }

  private final NodeId self;
  private final ReplicaSteps steps;
  private final LocalReplica local;
  private final BooleanSupplier closed;

  /// @param closed returns whether to give up: the node is closing, the shard is no longer assigned
  ///   to it, or the new replica has failed
  public ReplicaRepair(
      NodeId self, ReplicaSteps steps, LocalReplica local, BooleanSupplier closed) {
    this.self = self;
    this.steps = steps;
    this.local = local;
    this.closed = closed;
  }

  /// Repairs this node's replica of a shard. Returns when the repair has finished or is abandoned.
  public void run(ShardId shard) throws InterruptedException {
    if (!steps.hasOtherReplicas(shard, self)) {
      log.atError()
          .addKeyValue("shard", shard)
          .log(
              "the damaged replica is the only one: see `halcyon recover cut`, or restore a backup");
      local.resume(shard);
      return;
    }
    log.atWarn().addKeyValue("shard", shard).log("replacing the damaged replica from the others");
    leaveGroup(shard);
    if (closed.getAsBoolean()) {
      return;
    }
    local.setAside(shard);
    local.openEmpty(shard);
    retryStep(shard, Step.ADD_LEARNER);
    retryStep(shard, Step.PROMOTE);
    if (!closed.getAsBoolean()) {
      local.onRepaired(shard);
      log.atInfo().addKeyValue("shard", shard).log("replica replaced");
    }
  }

  /// Removes this replica from the Raft group. Only a leader with a quorum grants the removal, so
  /// the files of a shard's last replica are never set aside. The quorum may need this replica's
  /// vote.
  private void leaveGroup(ShardId shard) throws InterruptedException {
    for (int refusals = 1;
        !closed.getAsBoolean() && !steps.tryStep(shard, self, Step.REMOVE, true);
        refusals++) {
      if (refusals % REFUSALS_BEFORE_RESUME == 0) {
        local.resume(shard);
      }
      new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void retryStep(ShardId shard, Step step) throws InterruptedException {
    while (!closed.getAsBoolean() && !steps.tryStep(shard, self, step, false)) {
      new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}
