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

/// Detects logs whose writes do not reach the disk. Raft does not detect them: the leader keeps
/// sending heartbeats, but commits nothing that it has not synced itself.
///
/// Thread-safe.
public final class DiskStallDetector {
  /// The interval between calls of {@link #check}.
  public static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  /// After this long, changing the leader costs less than waiting. It spans four checks, some of
  /// which may run early.
  private static final Duration STALL_THRESHOLD = Duration.ofMillis(900);

  /// An entry that has been unsynced at every check for `nanos`.
  private record Wait(long index, long nanos) {}

  private Map<ShardId, Wait> waits = Map.of();
  private long checkedNanos;

  /// Returns the shards whose logs are stalled.
  ///
  /// @param unsynced each shard's first unsynced entry; 0 if there is none
  public synchronized List<ShardId> check(Map<ShardId, Long> unsynced, long nowNanos) {
    // A pause of the whole process does not count against the disk.
    long passed = Math.min(nowNanos - checkedNanos, CHECK_INTERVAL.toNanos());
    Map<ShardId, Wait> still = new HashMap<>();
    unsynced.forEach((shard, index) -> {
      if (index > 0) {
        Wait before = waits.get(shard);
        long nanos = before != null && before.index() == index ? before.nanos() + passed : 0;
        still.put(shard, new Wait(index, nanos));
      }
    });
    waits = still;
    checkedNanos = nowNanos;
    return still.entrySet().stream()
        .filter(wait -> wait.getValue().nanos() >= STALL_THRESHOLD.toNanos())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns a lower bound of the longest wait of an entry, as of the last check.
  public synchronized Duration longestStall() {
    return Duration.ofNanos(waits.values().stream().mapToLong(Wait::nanos).max().orElse(0));
  }

  /// Returns the voter that should replace a stalled leader: one that has synced the entry that the
  /// leader waits for. If all disks hang there is none, and a transfer would not help.
  ///
  /// @param membership as the stalled replica knows it; only a leader tracks followers
  public static Optional<NodeId> successor(LogStatus.Membership membership, long unsynced) {
    return membership.followers().stream()
        .filter(follower -> membership.members().contains(follower.node()))
        .filter(follower -> follower.matchIndex() >= unsynced)
        .max(Comparator.comparingLong(LogStatus.FollowerProgress::matchIndex))
        .map(LogStatus.FollowerProgress::node);
  }
}
