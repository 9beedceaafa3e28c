package io.halcyon.raftstorage.ratis;

import io.halcyon.core.config.DurationText;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.log.ApplyFailures;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// Detects a replica that has committed entries but applies none. Raft does not detect this: such a
/// replica keeps voting and sending heartbeats.
///
/// Time is counted in checks, one per second, so that a pause of the whole process does not count.
/// The watchdog survives reopenings of its replica. Thread-safe.
final class ApplyWatchdog {
  /// After this many checks without progress, the replica does not stand for election.
  private static final long SUSPECT_CHECKS = 2;

  private final ShardId shard;
  private final Duration timeout;
  private long appliedBefore;
  private long checksWithoutProgress;
  private OptionalLong lastStall = OptionalLong.empty();

  ApplyWatchdog(ShardId shard, Duration timeout) {
    this.shard = shard;
    this.timeout = timeout;
  }

  /// Restarts the timeout, because the replica is being opened or is fetching a checkpoint.
  synchronized void reset() {
    checksWithoutProgress = 0;
  }

  /// Returns the failure with which the replica must stop, if any. Indexes are -1 before the first
  /// entry.
  synchronized Optional<Failure> check(long applied, long committed) {
    boolean waiting = applied < committed && applied == appliedBefore;
    checksWithoutProgress = waiting ? checksWithoutProgress + 1 : 0;
    appliedBefore = applied;
    if (checksWithoutProgress < timeout.toSeconds()) {
      return Optional.empty();
    }
    String detail =
        "committed entry %d has waited for more than node.raft.apply-timeout, %s"
            .formatted(applied + 1, DurationText.format(timeout));
    boolean repeated = lastStall.equals(OptionalLong.of(applied));
    lastStall = OptionalLong.of(applied);
    return Optional.of(
        repeated ? ApplyFailures.stalledAgain(shard, detail) : ApplyFailures.stalled(detail));
  }

  /// Returns whether the last checks have seen no progress.
  synchronized boolean suspectsStall() {
    return checksWithoutProgress >= SUSPECT_CHECKS;
  }
}
