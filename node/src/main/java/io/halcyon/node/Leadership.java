package io.halcyon.node;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.liveness.DiskStallDetector;
import io.halcyon.node.rebalance.TokenMover;
import io.halcyon.node.repair.ReplicaSteps;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.rpc.state.Placements;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Transfers the leadership of this node's shards to other nodes: for balance, before shutdown, and
/// when the node is slow or its disk hangs. Thread-safe.
final class Leadership {
  private static final Logger log = LoggerFactory.getLogger(Leadership.class);

  private static final long TRANSFER_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  /// Balancing leaves a newly elected leader alone for this long.
  private static final long SETTLED_NANOS = Duration.ofSeconds(5).toNanos();

  /// Includes the time to save the locks; Raft's own transfer times out sooner.
  private static final long HANDOVER_SECONDS = 20;

  /// A follower that lags by more entries than this would take too long to take over.
  private static final long LAG_ENTRIES_MAX = 1_000;

  /// The time since which this node has led a shard, within one term.
  private record TermSince(long term, long sinceNanos) {}

  private final ActiveNode node;
  private final NodeResources resources;
  private final ReplicaSteps steps;
  private final DiskStallDetector stallDetector = new DiskStallDetector();
  private final Map<ShardId, Long> lastTransfer = new ConcurrentHashMap<>();
  private final Map<ShardId, TermSince> leads = new ConcurrentHashMap<>();

  Leadership(ActiveNode node, NodeResources resources) {
    this.node = node;
    this.resources = resources;
    this.steps = new ReplicaSteps(resources.view(), resources.peers());
  }

  /// Installs the first ownership record of a shard of a new cluster or placement group (rule R1).
  /// Later ownership changes come only from token moves and splits.
  void installOwnership(ShardId shard) {
    Replica replica = node.replicas().find(shard.value());
    if (replica == null || !replica.isLeading() || replica.ownedEpoch() != 0) {
      return;
    }
    ClusterState state = resources.view().current();
    boolean first =
        state.getRing().getShardsList().contains(shard.value())
            && resources.view().shard(shard).filter(s -> s.getOwnedEpoch() == 0).isPresent();
    // Reads of all shards have run up to this timestamp without the new group's shard.
    long minHlc = rule(shard).getMinHlc();
    if (first && (minHlc == 0 || resources.clock().merge(minHlc))) {
      // Other shards may have changed since. The next run checks whether the entry was committed.
      var _ =
          replica.tokenOwnership().putOwnership(state.getRing().toBuilder().setEpoch(1).build());
    }
  }

  /// Detects logs whose writes do not reach the disk, and transfers the leadership of their shards
  /// (docs/internals/raft-and-ratis.md#disk-faults). Called every {@link
  /// DiskStallDetector#CHECK_INTERVAL}.
  void transferStalledLeaders() {
    Map<ShardId, Long> unsynced = new HashMap<>();
    node.replicas()
        .all()
        .forEach(replica -> unsynced.put(replica.shard(), replica.unsyncedIndex()));
    for (ShardId shard :
        stallDetector.check(unsynced, resources.clock().physical().monotonicNanos())) {
      Replica replica = node.replicas().find(shard.value());
      if (replica != null) {
        DiskStallDetector.successor(
                replica.status().membership(), unsynced.getOrDefault(shard, Long.MAX_VALUE))
            .ifPresent(successor -> resignTo(replica, successor));
      }
    }
  }

  /// Resigns in favor of another voter. After a failure, the next check retries.
  private static void resignTo(Replica replica, NodeId successor) {
    var _ =
        replica
            .resign(successor)
            .whenComplete((_, error) ->
                (error == null ? log.atWarn() : log.atDebug().setCause(error))
                    .addKeyValue("shard", replica.shard())
                    .addKeyValue("to", successor)
                    .log("the log does not get to the disk: handing the shard over"));
  }

  /// Returns the longest time that a log has been waiting for the disk; zero if none is waiting.
  Duration stalledFor() {
    return stallDetector.longestStall();
  }

  /// Transfers leadership to the preferred leader: the first replica whose node is up, not draining
  /// and not slow, in the leader zone if there is such a replica.
  void balance() {
    for (Replica replica : node.replicas().all()) {
      if (replica.hasAbandonedTerm()) {
        // Only a new term settles the uncertain log, so any reachable replica may take over.
        reachableHosts(replica.shard()).stream()
            .findAny()
            .ifPresent(target -> transfer(replica, target));
      } else if (replica.isLeading()) {
        if (!replica.shard().equals(ShardId.SYSTEM)) {
          installOwnership(replica.shard());
        }
        boolean must = mustLeave(replica);
        if (must || mayMoveForBalance(replica)) {
          preferred(replica.shard())
              .filter(target -> !target.equals(node.identity().node()))
              .filter(target -> isReachable(target) && isCaughtUp(replica, target))
              .filter(target -> !steps.isBehind(replica.shard(), target))
              .ifPresent(target -> transfer(replica, target));
        }
      }
    }
  }

  /// Returns whether leadership must move to another node, whatever the cost.
  private boolean mustLeave(Replica replica) {
    NodeId self = node.identity().node();
    return resources.view().node(self).filter(n -> !shouldLead(n)).isPresent()
        || resources
            .view()
            .shard(replica.shard())
            .filter(s -> isLosingReplica(s, self))
            .isPresent();
  }

  /// Returns whether balancing may move the leader: the shard is new or has been led here for a
  /// while, and no token move needs its leader.
  private boolean mayMoveForBalance(Replica replica) {
    // The system shard adds little load, and all liveness leases depend on it. It must not move to
    // a node that has just started.
    if (replica.shard().equals(ShardId.SYSTEM)
        || TokenMover.needsLeader(resources.view().current(), replica.shard())) {
      return false;
    }
    // An election takes long without CPU, and the shard serves nothing meanwhile.
    if (resources.clock().physical().lacksCpu()) {
      return false;
    }
    // A new shard moves to its preferred leader before it has clients.
    return replica.leaderTerm() == 1 || nanosLed(replica) >= SETTLED_NANOS;
  }

  /// Returns the time since the first call for a shard in its current term.
  private long nanosLed(Replica replica) {
    long now = resources.clock().physical().monotonicNanos();
    long term = replica.leaderTerm();
    TermSince lead =
        leads.merge(
            replica.shard(),
            new TermSince(term, now),
            (before, fresh) -> before.term() == term ? before : fresh);
    return now - lead.sinceNanos();
  }

  /// Returns whether the target is in contact, as the process that the cluster considers active. A
  /// transfer to a node that is dead, cannot ask for votes or has not joined yet costs seconds
  /// without a leader. A process that has rejoined stays connected under its first incarnation.
  private boolean isReachable(NodeId target) {
    return node.transport()
        .connected(target)
        .filter(_ -> node.transport().isInContact(target))
        .flatMap(
            peer -> resources.view().node(target).filter(n -> n.getIncarnation() >= peer.number()))
        .isPresent();
  }

  /// Returns whether the target's log is nearly current. A follower whose disk hangs may lag by few
  /// entries, but has acknowledged none in this term.
  private static boolean isCaughtUp(Replica replica, NodeId target) {
    LogStatus status = replica.status();
    return status.membership().followers().stream()
        .anyMatch(follower ->
            follower.node().equals(target)
                && follower.matchIndex() > 0
                && follower.matchIndex() + LAG_ENTRIES_MAX >= status.commitIndex());
  }

  private Optional<NodeId> preferred(ShardId shard) {
    ClusterView view = resources.view();
    return view.shard(shard).stream()
        .flatMap(record ->
            record.getReplicasList().stream()
                .map(replica -> new NodeId(replica.getNode()))
                .filter(host -> !isLosingReplica(record, host)))
        .map(view::node)
        .flatMap(Optional::stream)
        .filter(Leadership::shouldLead)
        .sorted(leaderZoneFirst(shard))
        .map(n -> new NodeId(n.getId()))
        .findFirst();
  }

  private Comparator<NodeRecord> leaderZoneFirst(ShardId shard) {
    PlacementRule rule = rule(shard);
    return Comparator.comparing(host -> !Placements.prefersLeader(rule, host));
  }

  private PlacementRule rule(ShardId shard) {
    ClusterView view = resources.view();
    int group = view.shard(shard).map(ShardRecord::getGroup).orElse(PlacementGroups.UNPINNED);
    return Placements.rule(view.current(), group);
  }

  private static boolean shouldLead(NodeRecord host) {
    return mayLead(host) && host.getSlow().isEmpty();
  }

  private static boolean mayLead(NodeRecord host) {
    return host.getLiveness() == NodeRecord.Liveness.ACTIVE
        && !host.getDraining()
        && !host.getDecommissioning();
  }

  /// Returns whether a node's replica is about to be removed: its replacement, if any, already
  /// votes.
  private static boolean isLosingReplica(ShardRecord shard, NodeId host) {
    return shard.hasMove()
        && shard.getMove().getFrom() == host.value()
        && (shard.getMove().getTo() == 0
            || shard.getReplicasList().stream()
                .anyMatch(replica -> replica.getNode() == shard.getMove().getTo()));
  }

  private void transfer(Replica replica, NodeId target) {
    long now = resources.clock().physical().monotonicNanos();
    Long last = lastTransfer.get(replica.shard());
    if (last != null && now - last < TRANSFER_PAUSE_NANOS) {
      return;
    }
    lastTransfer.put(replica.shard(), now);
    var _ =
        replica
            .transferLeadership(target)
            .whenComplete((_, error) ->
                log.atInfo()
                    .addKeyValue("shard", replica.shard())
                    .addKeyValue("to", target)
                    .addKeyValue("outcome", error == null ? "done" : error.getMessage())
                    .log("leadership transferred"));
  }

  /// Transfers the leadership of every shard to another node, and waits with a timeout. Returns the
  /// number of transfers.
  int moveLeadersAway() {
    List<Future<Boolean>> moves =
        node.replicas().all().stream()
            .filter(Replica::isLeading)
            .map(replica -> resources.background().submit(() -> moveAway(replica)))
            .toList();
    int moved = 0;
    for (Future<Boolean> move : moves) {
      try {
        moved += move.get() ? 1 : 0;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return moved;
      } catch (ExecutionException e) {
        log.atWarn().setCause(e).log("leadership not transferred");
      }
    }
    return moved;
  }

  /// Saves the locks of the shards that a stopping node still leads, and stops granting locks. A
  /// transfer may have failed, or another node may transfer a shard here at the last moment.
  static void retire(ReplicaSet replicas)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (Future<Void> saved : replicas.all().stream().map(Replica::retire).toList()) {
      saved.get(HANDOVER_SECONDS, TimeUnit.SECONDS);
    }
  }

  private boolean moveAway(Replica replica) {
    List<NodeId> behind = new ArrayList<>();
    for (NodeId target : reachableHosts(replica.shard())) {
      if (steps.isBehind(replica.shard(), target)) {
        behind.add(target);
      } else if (transferAndWait(replica, target)) {
        return true;
      }
    }
    return behind.stream().anyMatch(target -> transferAndWait(replica, target));
  }

  private boolean transferAndWait(Replica replica, NodeId target) {
    try {
      replica.transferLeadership(target).get(HANDOVER_SECONDS, TimeUnit.SECONDS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException e) {
      log.atInfo()
          .addKeyValue("shard", replica.shard())
          .addKeyValue("to", target)
          .addKeyValue("reason", e.toString())
          .log("leadership not transferred");
      return false;
    }
  }

  private List<NodeId> reachableHosts(ShardId shard) {
    ClusterView view = resources.view();
    return view.shard(shard).map(ShardRecord::getReplicasList).stream()
        .flatMap(List::stream)
        .map(replica -> view.node(new NodeId(replica.getNode())))
        .flatMap(Optional::stream)
        .filter(Leadership::mayLead)
        .sorted(
            Comparator.comparing((NodeRecord n) -> !n.getSlow().isEmpty())
                .thenComparing(leaderZoneFirst(shard)))
        .map(n -> new NodeId(n.getId()))
        .filter(id -> !id.equals(node.identity().node()) && isReachable(id))
        .toList();
  }
}
