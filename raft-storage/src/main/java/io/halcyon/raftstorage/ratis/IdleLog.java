package io.halcyon.raftstorage.ratis;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/// Decides what the log of an idle shard gives back. {@link LogRetention} bounds a busy one.
///
/// A log is idle while its open segment stays the same file of the same length. That length grows
/// by a preallocation at a time, so a trickle of small entries does not count as activity.
///
/// Only closed segments can be purged, and the log always keeps its last entry. A large open
/// segment therefore goes in three steps: every replica seals it after half the idle time, the
/// leader appends a no-op after the whole, and the closed segment is purged after another. One more
/// no-op follows each purge, for replicas that lagged and sealed late.
///
/// Used by one thread at a time.
final class IdleLog {
  /// An absent replica holds the log for so many times the idle time.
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

  /// Notes that segments are being purged, for whatever reason.
  void purged() {
    purgedNanos = OptionalLong.of(observedNanos);
  }

  /// Returns whether a seal or a no-op is still to come.
  boolean hasPendingSteps() {
    return hasLargeOpenSegment() || purgedNanos.isPresent();
  }

  private boolean hasLargeOpenSegment() {
    return open.bytes() > smallBytes;
  }

  boolean shouldSeal() {
    return hasLargeOpenSegment() && idleFor(purgeAfter.dividedBy(2));
  }

  /// Returns whether the leader is to append a no-op now; the one after a purge is due only once.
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

  /// Returns the last entry that can go once the store is flushed, or {@link LogRetention#NOTHING}.
  ///
  /// @param neededIndex the first entry that stays in any case
  /// @param commonIndex the last entry that all replicas have, absent ones too; it stays, because
  ///   an append names the entry before it
  long purgeable(List<LogRetention.Segment> closed, long neededIndex, long commonIndex) {
    if (!idleFor(purgeAfter)) {
      return LogRetention.NOTHING;
    }
    long firstKept =
        idleFor(purgeAfter.multipliedBy(ABSENCE_FACTOR))
            ? neededIndex
            : Math.min(neededIndex, commonIndex);
    return closed.stream()
        .mapToLong(LogRetention.Segment::lastIndex)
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
