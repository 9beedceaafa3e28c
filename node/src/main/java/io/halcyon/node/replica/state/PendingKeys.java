package io.halcyon.node.replica.state;

import io.halcyon.core.ring.Tokens;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;

/// Tracks which keys have writes in flight, and when keys were last written. Both are tracked per
/// stripe of the key's hash.
///
/// Collisions are safe: they only make a read wait for an unrelated write, or overestimate the
/// timestamp of the last write. In exchange, nothing is allocated per write.
///
/// A writer calls {@link #begin} *before* it takes its timestamp, and a reader takes its timestamp
/// *before* it calls {@link #isInFlight}. So a read at r sees every write at or below r as pending
/// or applied (rule C1).
///
/// Thread-safe.
public final class PendingKeys {
  private static final int STRIPES = 1 << 14;

  private final AtomicIntegerArray counts = new AtomicIntegerArray(STRIPES);
  private final AtomicLongArray lastApplied = new AtomicLongArray(STRIPES);
  private volatile long appliedBefore;

  /// @param appliedBefore a timestamp at or above everything applied before this leader's term
  PendingKeys(long appliedBefore) {
    this.appliedBefore = appliedBefore;
  }

  /// Records that writes up to a timestamp were applied without this object tracking them. None of
  /// them is still in flight.
  public void recordUntrackedWrites(long upTo) {
    appliedBefore = upTo;
  }

  public static int stripe(byte[] buffer, int offset, int length) {
    return (int) Tokens.of(buffer, offset, length) & (STRIPES - 1);
  }

  public static int stripe(byte[] key) {
    return stripe(key, 0, key.length);
  }

  public void begin(int stripe) {
    counts.incrementAndGet(stripe);
  }

  /// Ends a write. Call this after the write is applied, or is certain never to be.
  ///
  /// @param appliedAt the write's timestamp, 0 if it was not applied
  public void end(int stripe, long appliedAt) {
    if (appliedAt > 0) {
      lastApplied.accumulateAndGet(stripe, appliedAt, Math::max);
    }
    counts.decrementAndGet(stripe);
  }

  public boolean isInFlight(int stripe) {
    return counts.get(stripe) > 0;
  }

  /// Returns whether a write above `readAt` may have been applied, or be about to be. If called
  /// after a store read, false means that the read saw no such write.
  public boolean writtenAfter(int stripe, long readAt) {
    return isInFlight(stripe) || lastApplied(stripe) > readAt;
  }

  /// Returns a timestamp at or above every applied write of the stripe, deletions included.
  public long lastApplied(int stripe) {
    return Math.max(appliedBefore, lastApplied.get(stripe));
  }
}
