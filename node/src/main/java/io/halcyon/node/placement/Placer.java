package io.halcyon.node.placement;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.floor.GrantorRecords;
import io.halcyon.node.repair.ReplicaSteps;
import io.halcyon.proto.internal.v1.ReplaceReplicaRequest.Step;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and drives replica moves. Runs at the system shard's leader.
///
/// All its state is in the cluster state, and every step is idempotent, so the next system leader
/// continues where the last one stopped:
///
/// | the shard's record | action | result |
/// |---|---|---|
/// | move to B, B not among the replicas | B opens an empty replica, joins as a learner, and votes once it has caught up | B is listed |
/// | same, and B is dead, decommissioning or lacks the rule's labels | B is removed from the group | the move is cleared |
/// | move from A, B listed (or no B) | A transfers leadership, and is removed from the group | A is not listed, the move is cleared |
/// | removal of A, and the others have lost their quorum permanently | A is confirmed as a voter | the move is cleared |
///
/// A node deletes its replica when it is neither listed nor the target of a move. In both
/// directions the Raft group's membership changes before the record, so a voter is never deleted.
///
/// {@link #round} is called by one thread at a time.
public final class Placer {
  private static final Logger log = LoggerFactory.getLogger(Placer.class);

  /// Access to the cluster state in the system shard. Calls throw `HalcyonException`.
  public interface Records {
    ClusterState current();

    ClusterState change(UnaryOperator<ClusterState> change);
  }

  private record Plan(ClusterState state, Placement.Conditions conditions, ClusterState next) {}

  private final Records records;
  private final Supplier<Optional<Disks>> disks;
  private final ReplicaSteps steps;
  private final PlacementConfig config;
  private final PhysicalClock clock;
  private final Executor background;
  private final Map<Long, Long> downSince = new HashMap<>();
  private final Set<Integer> inProgress = ConcurrentHashMap.newKeySet();
  private @Nullable Plan lastPlan;

  /// @param disks the last poll of this system leader; no move begins before the first
  public Placer(
      Records records,
      Supplier<Optional<Disks>> disks,
      ReplicaSteps steps,
      PlacementConfig config,
      PhysicalClock clock,
      Executor background) {
    this.records = records;
    this.disks = disks;
    this.steps = steps;
    this.config = config;
    this.clock = clock;
    this.background = background;
  }

  /// Starts necessary moves, and advances all moves in progress.
  public void round() {
    noteDown(records.current());
    Set<Long> lost = downFor(config.lostAfter().toNanos());
    disks
        .get()
        .ifPresent(polled ->
            begin(new Placement.Conditions(lost, polled, config.movesMax(), config.balance())));
    ClusterState state = records.current();
    for (ShardRecord shard : moving(state)) {
      boolean abandon = shouldAbandon(state, shard, lost);
      if (inProgress.add(shard.getId())) {
        background.execute(() -> advance(shard, abandon));
      }
    }
  }

  private void begin(Placement.Conditions conditions) {
    UnaryOperator<ClusterState> next = before -> plan(before, conditions);
    ClusterState state = records.current();
    // A no-op update would still cost a log entry.
    for (int left = config.movesMax(); left > 0 && !next.apply(state).equals(state); left--) {
      state = records.change(next);
    }
  }

  /// Returns the next state, from a cache if possible. Planning visits every shard, and most rounds
  /// see the same state as the previous one.
  private ClusterState plan(ClusterState state, Placement.Conditions conditions) {
    if (lastPlan == null
        || !lastPlan.state().equals(state)
        || !lastPlan.conditions().equals(conditions)) {
      lastPlan = new Plan(state, conditions, Placement.next(state, conditions));
    }
    return lastPlan.next();
  }

  private static List<ShardRecord> moving(ClusterState state) {
    return state.getShardsList().stream().filter(ShardRecord::hasMove).toList();
  }

  private void noteDown(ClusterState state) {
    long now = clock.monotonicNanos();
    Set<Long> down = new HashSet<>();
    for (NodeRecord node : state.getNodesList()) {
      if (node.getLiveness() == NodeRecord.Liveness.DOWN) {
        down.add(node.getId());
        downSince.putIfAbsent(node.getId(), now);
      }
    }
    downSince.keySet().retainAll(down);
  }

  private Set<Long> downFor(long nanos) {
    long now = clock.monotonicNanos();
    Set<Long> found = new HashSet<>();
    if (nanos > 0) {
      downSince.forEach((node, since) -> {
        if (now - since >= nanos) {
          found.add(node);
        }
      });
    }
    return found;
  }

  private boolean shouldAbandon(ClusterState state, ShardRecord shard, Set<Long> lost) {
    long gaining = shard.getMove().getTo();
    if (gaining == 0) {
      Layout layout = new Layout(state.toBuilder().clearShards().build(), lost);
      return !keepsMajority(shard, host -> layout.isUp(host) || !layout.leaving(host));
    }
    PlacementRule rule = Placements.rule(state, shard.getGroup());
    boolean leaves =
        state.getNodesList().stream()
            .anyMatch(node ->
                node.getId() == gaining
                    && (node.getDecommissioning()
                        || !Placements.allows(rule, node.getLabelsMap())));
    return leaves
        || lost.contains(gaining)
        || (downSince.containsKey(gaining)
            && downFor(Placement.targetDownTimeout(state, shard).toNanos()).contains(gaining));
  }

  private void advance(ShardRecord shard, boolean abandon) {
    try {
      List<Long> hosts = Layout.replicas(shard);
      ReplicaMove move = shard.getMove();
      if (move.getTo() != 0 && !hosts.contains(move.getTo())) {
        addReplica(shard, abandon);
      } else if (move.getTo() == 0 && abandon) {
        cancelRemoval(shard);
      } else {
        removeReplica(shard, hosts.contains(move.getFrom()));
      }
    } catch (HalcyonException e) {
      log.atDebug()
          .addKeyValue("shard", shard.getId())
          .addKeyValue("failure", e.failure().message())
          .log("a move waits");
    } finally {
      inProgress.remove(shard.getId());
    }
  }

  private void addReplica(ShardRecord shard, boolean abandon) {
    ShardId id = new ShardId(shard.getId());
    ReplicaMove move = shard.getMove();
    NodeId to = new NodeId(move.getTo());
    if (abandon) {
      if (steps.tryStep(id, to, Step.REMOVE, true)) {
        records.change(state -> MoveRecords.cancelled(state, shard.getId(), move));
        log.atWarn().addKeyValue("shard", id).addKeyValue("to", to).log("a replica's move ended");
      }
      return;
    }
    if (steps.tryOpen(id, to)
        && steps.tryStep(id, to, Step.ADD_LEARNER, true)
        && !steps.isBehind(id, to)
        && steps.tryStep(id, to, Step.PROMOTE, true)) {
      records.change(state -> MoveRecords.gained(state, shard.getId(), move));
      log.atInfo().addKeyValue("shard", id).addKeyValue("node", to).log("replica gained");
    }
  }

  /// Cancels a removal. Promoting a voter changes nothing, and proves that it has not been removed
  /// yet.
  private void cancelRemoval(ShardRecord shard) {
    ReplicaMove move = shard.getMove();
    if (steps.tryStep(new ShardId(shard.getId()), new NodeId(move.getFrom()), Step.PROMOTE, true)) {
      records.change(state -> MoveRecords.cancelled(state, shard.getId(), move));
    }
  }

  private static boolean keepsMajority(ShardRecord shard, Predicate<Long> counts) {
    List<Long> rest = Layout.hosts(shard);
    return 2 * rest.stream().filter(counts).count() > rest.size();
  }

  private void removeReplica(ShardRecord shard, boolean listed) {
    ShardId id = new ShardId(shard.getId());
    ReplicaMove move = shard.getMove();
    if (id.equals(ShardId.SYSTEM) && !GrantorRecords.settled(records.current())) {
      return; // a node without replicas may be stopped, so it must not be a grantor by then
    }
    if (move.getTo() == 0 && !keepsMajority(shard, Layout.ofNodes(records.current())::isUp)) {
      return; // a node has gone down since the removal was planned
    }
    if (!listed || steps.tryStep(id, new NodeId(move.getFrom()), Step.REMOVE, true)) {
      records.change(state -> MoveRecords.ended(state, shard.getId(), move));
      if (listed) {
        log.atInfo()
            .addKeyValue("shard", id)
            .addKeyValue("node", move.getFrom())
            .log("replica moved away");
      }
    }
  }
}
