package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a cluster after its faults have stopped, and requires progress within bounds of simulated
/// time. The invariants are still checked after every event.
///
/// The idea of leaving a minority faulty is from the liveness mode of TigerBeetle's simulator.
final class LivenessCheck {
  /// The bound for a probe: a request that has no competitor but what earlier requests have left.
  static final long PROBE_MILLIS = 2_000;

  /// No pause or delayed message of a fault lasts longer.
  private static final long DELAY_MILLIS_MAX = 1_100;

  private static final long POLL_MILLIS = 5;
  private static final String PREFIX = "liveness: ";

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final long healedNanos;

  /// Call when the faults stop.
  LivenessCheck(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.healedNanos = scheduler.now();
  }

  static InvariantViolation violation(String what) {
    return new InvariantViolation(PREFIX + what);
  }

  /// Returns whether a run has detected its mutation; that of a liveness rule, by this check.
  static boolean detects(Optional<String> violation, boolean ofLiveness) {
    return violation.filter(what -> !ofLiveness || what.startsWith(PREFIX)).isPresent();
  }

  /// Runs until a condition holds or the time is up, and returns whether it holds.
  boolean runUntil(long boundMillis, BooleanSupplier condition) {
    long end = scheduler.now() + scheduler.nanos(boundMillis);
    while (!condition.getAsBoolean()) {
      if (scheduler.now() >= end) {
        return false;
      }
      cluster.runUntil(scheduler.now() + scheduler.nanos(POLL_MILLIS));
    }
    return true;
  }

  /// Runs until nothing is stuck.
  ///
  /// @param stuck supplies what has not finished yet, or null
  void await(long boundMillis, String what, Supplier<@Nullable Object> stuck) {
    if (!runUntil(boundMillis, () -> stuck.get() == null)) {

      long millis = scheduler.nanos(boundMillis) / Scheduler.MILLI;
      throw violation(what + " within " + millis + " ms: " + stuck.get() + cluster.describe());
    }
  }

  /// Requires that each shard gets a leader that serves, and that all healthy replicas catch up.
  void awaitStability() {
    cluster.runUntil(healedNanos + scheduler.nanos(DELAY_MILLIS_MAX));
    await(cluster.settings().healMillis(), "no leader serves", this::unavailable);
    awaitCatchUp();
  }

  private @Nullable Object unavailable() {
    for (ShardId shard : SimulatedCluster.SHARDS) {
      if (cluster.healthyVoters(shard).stream().noneMatch(voter -> serves(voter, shard))) {
        return shard;
      }
    }
    return null;
  }

  private boolean serves(NodeId id, ShardId shard) {
    RaftMember raft = replica(id, shard);
    if (raft == null || !raft.isEstablishedLeader()) {
      return false;
    }
    boolean deposed =
        cluster.healthyVoters(shard).stream()
            .map(voter -> replica(voter, shard))
            .anyMatch(other -> other != null && other.term() > raft.term());
    return !deposed
        && (shard.equals(ShardId.SYSTEM)
            || Objects.requireNonNull(cluster.machine(id).running()).serving());
  }

  /// Requires that every healthy replica applies all that any replica of its shard has applied by
  /// now.
  void awaitCatchUp() {
    for (ShardId shard : SimulatedCluster.SHARDS) {
      int target =
          cluster.voters(shard).stream().mapToInt(id -> applied(id, shard)).max().orElseThrow();
      await(
          cluster.settings().healMillis(),
          "a replica of " + shard + " has not applied " + target + " entries",
          () ->
              cluster.healthyVoters(shard).stream()
                  .filter(id -> applied(id, shard) < target)
                  .findFirst()
                  .orElse(null));
    }
  }

  /// Returns whether all replicas of each data shard have applied the same entries at this moment.
  boolean dataReplicasAgree() {
    return Stream.of(SimulatedCluster.FIRST, SimulatedCluster.SECOND)
        .allMatch(shard ->
            cluster.voters(shard).stream().map(id -> applied(id, shard)).distinct().count() == 1);
  }

  /// Heals the remaining faults. All nodes must then join, complete a change of the grantors, and
  /// catch up.
  void awaitFullRecovery(Faults faults) {
    if (cluster.machines().stream().map(Machine::id).anyMatch(cluster::isFaulty)) {
      faults.heal();
    }
    await(
        cluster.settings().healMillis(),
        "a node has not joined with final grantors",
        () ->
            cluster.machines().stream()
                .filter(machine -> !hasJoined(machine.running()))
                .map(Machine::id)
                .findFirst()
                .orElse(null));
    awaitCatchUp();
  }

  private static boolean hasJoined(@Nullable NodeProcess node) {
    return node != null && node.member() && !node.lease().grantors().joint();
  }

  private int applied(NodeId id, ShardId shard) {
    RaftMember raft = replica(id, shard);
    return raft == null ? 0 : raft.applied();
  }

  private @Nullable RaftMember replica(NodeId id, ShardId shard) {
    return cluster.machine(id).rafts().get(shard);
  }
}
