package io.halcyon.node.rebalance;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.placement.SplitPlacement;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.node.replica.ownership.Purge;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.engine.move.RecordPage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the other half's records after a split, one shard of the node at a time. A new leader
/// starts again at the first key.
///
/// Each method blocks, and is called by one thread at a time.
public final class Purger {
  private static final Logger log = LoggerFactory.getLogger(Purger.class);

  /// Bounds how long one entry occupies a replica's apply thread.
  private static final int PAGE_BYTES = 1 << 20;

  private final ReplicaSet replicas;
  private final ClusterView view;
  private final PhysicalClock clock;

  public Purger(ReplicaSet replicas, ClusterView view, PhysicalClock clock) {
    this.replicas = replicas;
    this.view = view;
    this.clock = clock;
  }

  /// Returns whether there may be work; does not block.
  public boolean needed() {
    return replicas.all().stream()
        .anyMatch(replica -> replica.tokenOwnership().purge().isUnfinished());
  }

  /// Deletes the records in the shards that this node leads.
  public void delete() {
    for (Replica replica : replicas.all()) {
      // Read in this order: a split entry sets the tokens before the epoch.
      long epoch = replica.ownedEpoch();
      TokenSet tokens = replica.tokenOwnership().purge().tokens();
      if (!tokens.isEmpty()) {
        attempt(replica, () -> delete(replica, tokens, epoch));
      }
    }
  }

  private void delete(Replica leader, TokenSet tokens, long epoch) {
    Purge purge = leader.tokenOwnership().purge();
    for (byte[] cursor = {}; cursor != null; ) {
      if (!mayDelete(leader, epoch)) {
        return;
      }
      long begun = clock.monotonicNanos();
      RecordPage page = leader.store().splits().planPurge(tokens, cursor, PAGE_BYTES);
      if (page.count() > 0) {
        RecordWrites.await(leader.shard(), purge.remove(tokens, page.effects()));
      }
      cursor = page.next();
      // Leaves at least half of the time to clients.
      RecordCopy.pause(Duration.ofNanos(clock.monotonicNanos() - begun));
    }
    RecordWrites.await(leader.shard(), purge.finish(tokens, epoch));
    log.atInfo().addKeyValue("shard", leader.shard()).log("records of the other half purged");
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

  /// Frees the space of deleted records in all replicas of this node.
  public void compact() {
    for (Replica replica : replicas.all()) {
      Purge purge = replica.tokenOwnership().purge();
      if (purge.isCompactionDue() && replica.problem() == null) {
        // A native call that takes minutes must not pin the carrier of a virtual thread.
        CompletableFuture.runAsync(
                () -> attempt(replica, purge::compact),
                Thread.ofPlatform().daemon().name("halcyon-purge")::start)
            .join();
      }
    }
  }

  private static void attempt(Replica replica, Runnable work) {
    try {
      work.run();
    } catch (HalcyonException e) {
      log.atInfo()
          .addKeyValue("shard", replica.shard())
          .addKeyValue("failure", e.failure().message())
          .log("purge postponed");
    }
  }
}
