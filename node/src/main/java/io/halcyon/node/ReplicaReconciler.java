package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.node.migration.Migration;
import io.halcyon.node.placement.LabelChanges;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.host.ReplicaContext;
import io.halcyon.node.replica.host.ReplicaListener;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.node.replica.state.EvaluationExecutors;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.raftstorage.log.RemovalFailures;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.ratis.RatisHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reconciles this node's replicas with the cluster state: opens the replicas that are assigned to
/// the node, and deletes those that are assigned elsewhere.
///
/// Thread-safe; calls block.
final class ReplicaReconciler {
  private static final Logger log = LoggerFactory.getLogger(ReplicaReconciler.class);

  /// Supplies a replica's dependencies, and is notified when a replica is opened or deleted.
  interface Callbacks {
    ReplicaContext context();

    ReplicaListener listener();

    ReplicaRepairer repairs();

    /// Called before the replica is started.
    void opening(Replica replica);

    /// Called once the replica is open.
    void opened(Replica replica);

    /// Called when the replica is being deleted.
    void dropped(ShardId shard);
  }

  private final NodeId self;
  private final NodeResources resources;
  private final RatisHost raft;
  private final ReplicaSet replicas;
  private final Callbacks callbacks;
  private final ChildStores children;

  ReplicaReconciler(
      NodeId self,
      NodeResources resources,
      RatisHost raft,
      ReplicaSet replicas,
      Callbacks callbacks) {
    this.self = self;
    this.resources = resources;
    this.raft = raft;
    this.replicas = replicas;
    this.callbacks = callbacks;
    this.children = new ChildStores(self, resources.directory(), resources.view());
  }

  ChildStores children() {
    return children;
  }

  /// Opens the replicas that the state assigns to this node, except those under repair. Before a
  /// migration, that is only the system shard's.
  synchronized void open(ClusterState state) {
    for (ShardRecord shard : state.getShardsList()) {
      ShardId id = new ShardId(shard.getId());

      // A node that was receiving a replica before its restart resumes the move.
      boolean gaining = isMoveTarget(shard) && resources.directory().hasHeld(id);
      if ((id.equals(ShardId.SYSTEM) || !Migration.isDue(state))
          && (hosts(shard).contains(self) || gaining)
          && !children.awaitsParent(shard)
          && !callbacks.repairs().mustReplace(id)) {
        open(id, voters(shard));
      }
    }
  }

  /// Reopens a replica that was closed after a failure.
  synchronized void reopen(ShardId shard) {
    resources.view().shard(shard).ifPresent(record -> open(shard, voters(record)));
  }

  /// Returns the voters with which this node opens its replica of a shard; empty for a learner.
  private List<NodeId> voters(ShardRecord shard) {
    List<NodeId> hosts = hosts(shard);
    return hosts.contains(self) ? hosts : List.of();
  }

  /// Saves a cluster state, then opens and deletes replicas to match it. Retries after disk errors
  /// until a newer state arrives.
  void reconcile(ClusterState state, BooleanSupplier closed) {
    var _ =
        resources
            .diskWriteRetry()
            .retryUntilWritten(
                () ->
                    closed.getAsBoolean()
                        || resources.view().current().getVersion() > state.getVersion(),
                () -> {
                  resources.directory().saveState(state);
                  openNew(state);
                  dropUnassigned(state);
                  children.deleteUnneeded();
                });
  }

  /// Opens this node's replicas of newly created shards. The other nodes do the same, and the
  /// replicas elect a leader.
  private synchronized void openNew(ClusterState state) {
    for (ShardRecord shard : state.getShardsList()) {
      ShardId id = new ShardId(shard.getId());
      if (shard.getFounded()
          && isAssigned(id)
          && hosts(shard).contains(self)
          && !resources.directory().hasHeld(id)
          && !children.awaitsParent(shard)
          && !callbacks.repairs().mustReplace(id)) {
        open(id, hosts(shard));
        Replica parent = shard.getSplitFrom() == 0 ? null : replicas.find(shard.getSplitFrom());
        if (parent != null && parent.isLeading()) {
          // As the parent's leader, this node already has a timestamp lease.
          raft.campaign(id);
        }
      }
    }
  }

  private static List<NodeId> hosts(ShardRecord shard) {
    return shard.getReplicasList().stream().map(ReplicaRecord::getNode).map(NodeId::new).toList();
  }

  private boolean isMoveTarget(ShardRecord shard) {
    return shard.hasMove() && shard.getMove().getTo() == self.value();
  }

  /// Returns whether the state assigns a replica of a shard to this node, or moves one to it.
  boolean isAssigned(ShardId shard) {
    return resources.view().shard(shard).filter(this::isAssigned).isPresent();
  }

  private boolean isAssigned(ShardRecord shard) {
    return isMoveTarget(shard) || hosts(shard).contains(self);
  }

  private boolean isAssigned(ClusterState state, ShardId shard) {
    return state.getShardsList().stream()
        .filter(record -> record.getId() == shard.value())
        .anyMatch(this::isAssigned);
  }

  /// Opens an empty replica that is moving to this node. Does nothing if it is open.
  ///
  /// @throws HalcyonException with `Unavailable` if this node's cluster state does not show the
  ///   move yet, or the replica cannot be opened
  synchronized void prepare(ShardId shard) {
    Replica left = replicas.find(shard.value());
    if (left != null && RemovalFailures.certain(shard).equals(left.problem())) {
      // The shard has moved back before this node saw a state without it.
      drop(shard);
    } else if (left != null && left.problem() == null) {
      return;
    }
    if (resources.view().shard(shard).filter(this::isMoveTarget).isEmpty()) {
      throw new HalcyonException(
          new Failure.Unavailable("node " + self + " has not heard yet that it gains " + shard));
    }
    if (callbacks.repairs().mustReplace(shard)) {
      throw new HalcyonException(
          new Failure.Unavailable("node " + self + " is replacing what it has left of " + shard));
    }
    open(shard, List.of());
    if (replicas.find(shard.value()) == null) {
      throw new HalcyonException(
          new Failure.Unavailable("node " + self + " cannot open a replica of " + shard));
    }
  }

  /// Opens this node's replica of a shard unless it is open. A failure is reported, not thrown.
  ///
  /// @param hosts the voters of a new shard; empty for a replica that will join as a learner
  synchronized void open(ShardId shard, List<NodeId> hosts) {
    if (replicas.find(shard.value()) != null || lacksLabels(shard)) {
      return;
    }
    ReplicaMetrics metrics = resources.metrics().register(shard);
    Replica replica =
        new Replica(
            shard,
            callbacks.context(),
            resources.config().replica(),
            EvaluationExecutors.onCaller(
                resources.evaluation(), resources.storage().readThreads(), resources.shardTimers()),
            metrics,
            callbacks.listener());
    callbacks.opening(replica);
    try {
      start(replica, hosts);
    } catch (HalcyonException e) {
      callbacks.repairs().onFailure(shard, e.failure());
      return;
    } catch (UncheckedIOException e) {
      callbacks
          .repairs()
          .onFailure(shard, new Failure.Unavailable(e.getMessage() + ": " + e.getCause()));
      return;
    }
    replicas.add(replica);
    metrics.watch(replica);
    resources.metrics().watch(shard, () -> raft.store(shard).orElse(null));
    callbacks.opened(replica);
  }

  /// Returns whether the replica was assigned by labels that the node had only before its restart.
  private boolean lacksLabels(ShardId shard) {
    return resources
        .view()
        .shard(shard)
        .filter(record ->
            LabelChanges.breaksRule(
                resources.view().current(), record, self.value(), resources.config().labels()))
        .isPresent();
  }

  private void start(Replica replica, List<NodeId> hosts) {
    ShardId shard = replica.shard();
    // With an older state on disk, the next start would delete the replica even if it has
    // acknowledged entries.
    resources.directory().saveState(resources.view().current());
    Path store = resources.directory().stores().resolve(shard.toString());
    children.install(shard, store, raft);
    replica.start(listener -> raft.open(shard, hosts, store, resources.storage(), listener));
    try {
      resources.directory().markHeld(shard);
    } catch (UncheckedIOException e) {
      replica.close();
      throw e;
    }
  }

  /// Deletes the replicas that the cluster state assigns to other nodes. A Raft group changes
  /// before the state does, so none of these replicas is still a member.
  ///
  /// @param saved a state that is on disk. With an older one, the next start would reopen the
  ///   replica as a voter that has lost its log
  private synchronized void dropUnassigned(ClusterState saved) {
    for (ShardId shard : resources.directory().held()) {
      if (!isAssigned(shard) && !isAssigned(saved, shard)) {
        drop(shard);
      }
    }
    // This includes a replica that could never be opened.
    resources.metrics().retainOnly(shard -> isAssigned(shard) || isAssigned(saved, shard));
  }

  /// Returns whether the shard may be pinned by a placement rule. Damaged copies that were kept as
  /// evidence must not outlast a pinned replica.
  private boolean mayBePinned(ShardId shard) {
    return resources
        .view()
        .shard(shard)
        .map(record -> record.getGroup() != PlacementGroups.UNPINNED)
        .orElse(resources.view().current().hasPlacement());
  }

  private void drop(ShardId shard) {
    Replica replica = replicas.find(shard.value());
    replicas.remove(shard);
    if (replica != null) {
      replica.close();
    }
    callbacks.dropped(shard);
    raft.remove(shard, true);
    try {
      Path store = resources.directory().stores().resolve(shard.toString());
      StoreDirectory.deleteCheckpoints(store);
      StoreDirectory.deleteTree(store);
      if (mayBePinned(shard)) {
        StoreDirectory.deleteTree(
            resources.directory().root().resolve("damaged").resolve(shard.toString()));
        raft.deleteRemovedLog(shard);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete what is left of " + shard, e);
    }
    // Last, so that the next start finishes an interrupted deletion.
    resources.directory().forget(shard);
    log.atInfo().addKeyValue("shard", shard).log("replica deleted: it has moved to another node");
  }
}
