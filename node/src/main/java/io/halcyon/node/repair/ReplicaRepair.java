package io.halcyon.node.repair;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.internal.v1.ReplaceReplicaRequest.Step;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The damaged node's side: has itself removed from the shard's group, sets log and store aside as
/// evidence, comes back empty as a learner, and gets its vote back when it has caught up.
///
/// Each step is idempotent and repeated until it succeeds, so a repair survives changes of leader;
/// if the node restarts in between, it finds its damaged or missing replica again and begins anew.
///
/// {@link #run} blocks on a background thread.
public final class ReplicaRepair {
  private static final Logger log = LoggerFactory.getLogger(ReplicaRepair.class);
  private static final long PAUSE_MILLIS = 500;

  /// Refusals of the removal after which the others are taken to have no quorum: a few elections.
  private static final int REFUSALS_BEFORE_RESUME = 16;

  /// What the repair does to this node's own replica.
  public interface LocalReplica {
    /// Closes the replica and sets its files aside.
    void setAside(ShardId shard);

    /// Opens an empty replica that waits to be taken in as a learner.
    void openEmpty(ShardId shard);

    /// The replica cannot be replaced for now: opens it again with its files, if it has stopped and
    /// that is safe.
    void resume(ShardId shard) throws InterruptedException;

    /// The replica has caught up and votes again.
    void whole(ShardId shard);
  }

  private final NodeId self;
  private final ReplicaSteps steps;
  private final LocalReplica local;
  private final BooleanSupplier closed;

  /// @param closed whether to give up: the node is closing, has nothing to do with the shard any
  ///   more, or the new replica has failed
  public ReplicaRepair(
      NodeId self, ReplicaSteps steps, LocalReplica local, BooleanSupplier closed) {
    this.self = self;
    this.steps = steps;
    this.local = local;
    this.closed = closed;
  }

  /// Repairs this node's replica of a shard; returns when it is whole or given up.
  public void run(ShardId shard) throws InterruptedException {
    if (!steps.others(shard, self)) {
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
    until(shard, Step.ADD_LEARNER);
    until(shard, Step.PROMOTE);
    if (!closed.getAsBoolean()) {
      local.whole(shard);
      log.atInfo().addKeyValue("shard", shard).log("replica replaced");
    }
  }

  /// Only a leader with a quorum grants the removal, so the files of a shard's last replica are
  /// never set aside. The quorum may need this replica's vote.
  private void leaveGroup(ShardId shard) throws InterruptedException {
    for (int refusals = 1;
        !closed.getAsBoolean() && !steps.done(shard, self, Step.REMOVE, true);
        refusals++) {
      if (refusals % REFUSALS_BEFORE_RESUME == 0) {
        local.resume(shard);
      }
      new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void until(ShardId shard, Step step) throws InterruptedException {
    while (!closed.getAsBoolean() && !steps.done(shard, self, step, false)) {
      new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}
