package io.halcyon.node.liveness;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.log.LogStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds logs that do not get to the disk. Raft does not: their leader goes on sending heartbeats,
/// and commits nothing that it has not synced itself.
///
/// Thread-safe.
public final class Stalls {
  /// How often {@link #look} is to be called.
  public static final Duration LOOK = Duration.ofMillis(250);

  /// From then on another leader costs less than waiting does. Four looks, of which some may come
  /// early.
  private static final Duration STALLED = Duration.ofMillis(900);

  /// An entry that was not on the disk at each look of some time.
  private record Wait(long index, long nanos) {}

  private Map<ShardId, Wait> waits = Map.of();
  private long lookedNanos;

  /// Returns the shards whose logs are stalled.
  ///
  /// @param unsynced of each shard the first entry that is not on the disk; 0 if there is none
  public synchronized List<ShardId> look(Map<ShardId, Long> unsynced, long nowNanos) {
    // While the whole process stood still, the disk was not to blame.
    long passed = Math.min(nowNanos - lookedNanos, LOOK.toNanos());
    Map<ShardId, Wait> still = new HashMap<>();
    unsynced.forEach((shard, index) -> {
      if (index > 0) {
        Wait before = waits.get(shard);
        long nanos = before != null && before.index() == index ? before.nanos() + passed : 0;
        still.put(shard, new Wait(index, nanos));
      }
    });
    waits = still;
    lookedNanos = nowNanos;
    return still.entrySet().stream()
        .filter(wait -> wait.getValue().nanos() >= STALLED.toNanos())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns for how long an entry has been waiting at least, as of the last look.
  public synchronized Duration longest() {
    return Duration.ofNanos(waits.values().stream().mapToLong(Wait::nanos).max().orElse(0));
  }

  /// Returns the voter that should lead in place of a stalled leader: one that has on its disk what
  /// this one waits for. Where all disks hang there is none, and nothing to be gained.
  ///
  /// @param membership as the stalled replica knows it; only a leader knows of followers
  public static Optional<NodeId> heir(LogStatus.Membership membership, long unsynced) {
    return membership.followers().stream()
        .filter(follower -> membership.members().contains(follower.node()))
        .filter(follower -> follower.matchIndex() >= unsynced)
        .max(Comparator.comparingLong(LogStatus.FollowerProgress::matchIndex))
        .map(LogStatus.FollowerProgress::node);
  }
}
