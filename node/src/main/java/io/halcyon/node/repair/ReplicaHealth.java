package io.halcyon.node.repair;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Records the current and recent failures of a node's replicas, for readiness and `halcyon
/// doctor`. A failed replica may be closed, and so cannot report its own failure.
///
/// Thread-safe.
public final class ReplicaHealth {
  /// How long damage is reported after it was found, even if the replica serves again.
  private static final Duration DAMAGE_REPORTED = Duration.ofHours(24);

  private record Damage(Failure failure, long atNanos) {}

  private final PhysicalClock clock;
  private final Map<ShardId, Failure> outOfService = new ConcurrentHashMap<>();
  private final Map<ShardId, Damage> damage = new ConcurrentHashMap<>();

  public ReplicaHealth(PhysicalClock clock) {
    this.clock = clock;
  }

  public void failed(ShardId shard, Failure failure) {
    outOfService.put(shard, failure);
    if (failure instanceof Failure.Corrupted) {
      damage.put(shard, new Damage(failure, clock.monotonicNanos()));
    }
  }

  /// Records that the replica serves again, or has left this node.
  public void cleared(ShardId shard) {
    outOfService.remove(shard);
  }

  /// Returns the failure of each replica that is out of service.
  public Map<ShardId, Failure> outOfService() {
    return Map.copyOf(outOfService);
  }

  /// Returns the latest damage of a replica, if it was found within the last day.
  public Optional<Failure> recentDamage(ShardId shard) {
    return Optional.ofNullable(damage.get(shard))
        .filter(found -> clock.monotonicNanos() - found.atNanos() < DAMAGE_REPORTED.toNanos())
        .map(Damage::failure);
  }
}
