package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.node.placement.LabelChanges;
import io.halcyon.node.replica.Evaluation;
import io.halcyon.node.replica.Replica;
import io.halcyon.node.replica.ReplicaMetrics;
import io.halcyon.node.replica.ReplicaSet;
import io.halcyon.node.replica.Serving;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.raftstorage.log.Removals;
import io.halcyon.raftstorage.log.StoreHome;
import io.halcyon.raftstorage.ratis.RatisHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which replicas this node holds: opens those that the cluster's state gives it, and deletes those
/// that it gives to others.
///
/// Thread-safe; calls block.
final class Holdings {
  private static final Logger log = LoggerFactory.getLogger(Holdings.class);

  /// What else has to do with a replica.
  interface Surroundings {
    Serving serving();

    Replica.Listener listener();

    Repairs repairs();

    /// The replica is about to be started.
    void opening(Replica replica);

    /// The replica serves.
    void opened(Replica replica);

    /// The replica is gone.
    void dropped(ShardId shard);
  }

  private final NodeId self;
  private final NodeResources resources;
  private final RatisHost raft;
  private final ReplicaSet replicas;
  private final Surroundings around;
  private final ChildStores children;

  Holdings(
      NodeId self,
      NodeResources resources,
      RatisHost raft,
      ReplicaSet replicas,
      Surroundings around) {
    this.self = self;
    this.resources = resources;
    this.raft = raft;
    this.replicas = replicas;
    this.around = around;
    this.children = new ChildStores(self, resources.directory(), resources.view());
  }

  ChildStores children() {
    return children;
  }

  /// Opens what the state gives this node, as far as it is not being repaired.
  synchronized void open(ClusterState state) {
    for (ShardRecord shard : state.getShardsList()) {
      ShardId id = new ShardId(shard.getId());

      // One that was about to gain a replica goes on where it was stopped.
      boolean gaining = gains(shard) && resources.directory().hasHeld(id);
      if ((hosts(shard).contains(self) || gaining)
          && !children.awaitsParent(shard)
          && !around.repairs().mustReplace(id)) {
        open(id, voters(shard));
      }
    }
  }

  /// Opens a replica that was closed because it had failed.
  synchronized void reopen(ShardId shard) {
    resources.view().shard(shard).ifPresent(record -> open(shard, voters(record)));
  }

  /// Returns with which voters this node opens its replica of a shard; none if it is to be a
  /// learner.
  private List<NodeId> voters(ShardRecord shard) {
    List<NodeId> hosts = hosts(shard);
    return hosts.contains(self) ? hosts : List.of();
  }

  /// Saves a state, and opens and deletes replicas as it says. Waits for a disk that refuses until
  /// there is a later state.
  void follow(ClusterState state, BooleanSupplier closed) {
    var _ =
        resources
            .refusals()
            .insist(
                () ->
                    closed.getAsBoolean()
                        || resources.view().current().getVersion() > state.getVersion(),
                () -> {
                  resources.directory().saveState(state);
                  openNew(state);
                  dropUnwanted(state);
                  children.deleteUnneeded();
                });
  }

  /// Opens this node's replicas of shards that have been founded since; other nodes do the same,
  /// and the replicas elect a leader.
  private synchronized void openNew(ClusterState state) {
    for (ShardRecord shard : state.getShardsList()) {
      ShardId id = new ShardId(shard.getId());
      if (shard.getFounded()
          && wanted(id)
          && hosts(shard).contains(self)
          && !resources.directory().hasHeld(id)
          && !children.awaitsParent(shard)
          && !around.repairs().mustReplace(id)) {
        open(id, hosts(shard));
        Replica parent = shard.getSplitFrom() == 0 ? null : replicas.find(shard.getSplitFrom());
        if (parent != null && parent.leading()) {
          // This node has a timestamp lease already.
          raft.campaign(id);
        }
      }
    }
  }

  private static List<NodeId> hosts(ShardRecord shard) {
    return shard.getReplicasList().stream().map(ReplicaRecord::getNode).map(NodeId::new).toList();
  }

  private boolean gains(ShardRecord shard) {
    return shard.hasMove() && shard.getMove().getTo() == self.value();
  }

  /// Returns whether the state gives this node a replica of a shard, now or soon.
  boolean wanted(ShardId shard) {
    return resources.view().shard(shard).filter(this::wanted).isPresent();
  }

  private boolean wanted(ShardRecord shard) {
    return gains(shard) || hosts(shard).contains(self);
  }

  private boolean wanted(ClusterState state, ShardId shard) {
    return state.getShardsList().stream()
        .filter(record -> record.getId() == shard.value())
        .anyMatch(this::wanted);
  }

  /// Opens an empty replica that is on its way to this node; does nothing if it is open.
  ///
  /// @throws HalcyonException with `Unavailable` if this node has not heard of it, or the replica
  ///   cannot be opened
  synchronized void prepare(ShardId shard) {
    Replica left = replicas.find(shard.value());
    if (left != null && Removals.certain(shard).equals(left.problem())) {
      // The shard has come back before this node saw a state without it.
      drop(shard);
    } else if (left != null && left.problem() == null) {
      return;
    }
    if (resources.view().shard(shard).filter(this::gains).isEmpty()) {
      throw new HalcyonException(
          new Failure.Unavailable("node " + self + " has not heard yet that it gains " + shard));
    }
    if (around.repairs().mustReplace(shard)) {
      throw new HalcyonException(
          new Failure.Unavailable("node " + self + " is replacing what it has left of " + shard));
    }
    open(shard, List.of());
    if (replicas.find(shard.value()) == null) {
      throw new HalcyonException(
          new Failure.Unavailable("node " + self + " cannot open a replica of " + shard));
    }
  }

  /// Opens this node's replica of a shard unless it is open; a failure is reported, not thrown.
  ///
  /// @param hosts the voters of a new shard; empty for a replica that waits to be a learner
  synchronized void open(ShardId shard, List<NodeId> hosts) {
    if (replicas.find(shard.value()) != null || lacksLabels(shard)) {
      return;
    }
    ReplicaMetrics metrics = resources.metrics().replica(shard);
    Replica replica =
        new Replica(
            shard,
            around.serving(),
            resources.config().replica(),
            Evaluation.onCaller(
                resources.evaluation(), resources.storage().readThreads(), resources.shardTimers()),
            metrics,
            around.listener());
    around.opening(replica);
    try {
      start(replica, hosts);
    } catch (HalcyonException e) {
      around.repairs().failed(shard, e.failure());
      return;
    } catch (UncheckedIOException e) {
      around.repairs().failed(shard, new Failure.Unavailable(e.getMessage() + ": " + e.getCause()));
      return;
    }
    replicas.add(replica);
    metrics.watch(replica);
    resources.metrics().watch(shard, () -> raft.store(shard).orElse(null));
    around.opened(replica);
  }

  /// The cluster may assign a replica by the labels of the node's previous start.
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
    // By an older state the next start would delete the replica, whatever it has confirmed.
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

  /// Deletes the replicas that the cluster's state has given to others. Their groups have changed
  /// before the state has, so none of them is a member any more.
  ///
  /// @param saved a state that is on disk. With an older one the next start would open the replica
  ///   again, as a voter that has forgotten its log
  private synchronized void dropUnwanted(ClusterState saved) {
    for (ShardId shard : resources.directory().held()) {
      if (!wanted(shard) && !wanted(saved, shard)) {
        drop(shard);
      }
    }
  }

  /// The evidence of earlier damage must not outlast a pinned replica.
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
    around.dropped(shard);
    raft.remove(shard, true);
    try {
      Path store = resources.directory().stores().resolve(shard.toString());
      StoreHome.deleteCheckpoints(store);
      StoreHome.deleteTree(store);
      if (mayBePinned(shard)) {
        StoreHome.deleteTree(
            resources.directory().root().resolve("damaged").resolve(shard.toString()));
        raft.deleteRemovedLog(shard);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete what is left of " + shard, e);
    }
    // Last: until then the next start would find something to drop.
    resources.directory().forget(shard);
    log.atInfo().addKeyValue("shard", shard).log("replica deleted: it has moved to another node");
  }
}
