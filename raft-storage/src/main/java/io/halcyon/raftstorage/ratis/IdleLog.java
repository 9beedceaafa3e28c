package io.halcyon.raftstorage.ratis;

import io.halcyon.raftstorage.ratis.files.ClosedSegment;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/// Decides which segments of an idle shard's log to purge. {@link LogRetention} bounds a busy log.
///
/// A log is idle while its open segment stays the same file of the same length. That length grows
/// by one preallocation at a time, so a trickle of small entries does not count as activity.
///
/// Only closed segments can be purged, and the log always keeps its last entry. A large open
/// segment is therefore removed in three steps. Every replica seals it after half the idle time,
/// the leader appends a no-op after the full idle time, and the closed segment is purged after
/// another idle time. One more no-op follows each purge, for replicas that lagged and sealed late.
///
/// Used by one thread at a time.
final class IdleLog {
  /// An absent replica prevents purging for this many times the idle time.
  private static final int ABSENCE_FACTOR = 20;

  private final Duration purgeAfter;
  private final long smallBytes;
  private LogSegments.Open open = LogSegments.Open.NONE;
  private long changedNanos;
  private long observedNanos;
  private OptionalLong purgedNanos = OptionalLong.empty();

  IdleLog(RaftConfig config) {
    this.purgeAfter = config.idlePurgeAfter();
    this.smallBytes = RatisProperties.preallocatedBytes(config) * 3 / 2;
  }

  void observe(LogSegments.Open current, long nowNanos) {
    if (!current.equals(open) || current.equals(LogSegments.Open.NONE)) {
      open = current;
      changedNanos = nowNanos;
    }
    observedNanos = nowNanos;
  }

  /// Records that segments are being purged, for any reason.
  void purged() {
    purgedNanos = OptionalLong.of(observedNanos);
  }

  /// Returns whether a seal or a no-op is still pending.
  boolean hasPendingSteps() {
    return hasLargeOpenSegment() || purgedNanos.isPresent();
  }

  private boolean hasLargeOpenSegment() {
    return open.bytes() > smallBytes;
  }

  boolean shouldSeal() {
    return hasLargeOpenSegment() && idleFor(purgeAfter.dividedBy(2));
  }

  /// Returns whether the leader should append a no-op now. The no-op after a purge is reported only
  /// once.
  boolean takeNoOp() {
    if (!idleFor(purgeAfter)) {
      return false;
    }
    if (purgedNanos.isPresent() && hasPassed(purgeAfter, purgedNanos.getAsLong())) {
      purgedNanos = OptionalLong.empty();
      return true;
    }
    return hasLargeOpenSegment();
  }

  /// Returns the last entry that can be purged once the store is flushed, or {@link
  /// LogRetention#NOTHING}.
  ///
  /// @param neededIndex the first entry that must be retained
  /// @param commonIndex the last entry that all replicas have, including absent ones. It is
  ///   retained, because an append references the preceding entry
  long purgeable(List<ClosedSegment> closed, long neededIndex, long commonIndex) {
    if (!idleFor(purgeAfter)) {
      return LogRetention.NOTHING;
    }
    long firstKept =
        idleFor(purgeAfter.multipliedBy(ABSENCE_FACTOR))
            ? neededIndex
            : Math.min(neededIndex, commonIndex);
    return closed.stream()
        .mapToLong(ClosedSegment::lastIndex)
        .filter(last -> last < firstKept)
        .max()
        .orElse(LogRetention.NOTHING);
  }

  private boolean idleFor(Duration time) {
    return purgeAfter.isPositive() && hasPassed(time, changedNanos);
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return Duration.ofNanos(observedNanos - sinceNanos).compareTo(time) >= 0;
  }
}
