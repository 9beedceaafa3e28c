package io.halcyon.raftstorage.ratis;

import java.time.Duration;

/// Detects a replica that lacks committed entries, or a leader, and does not advance. {@link
/// ApplyWatchdog} sees only the entries that have reached the replica's log.
///
/// Time is counted in checks, one per second. Thread-safe.
final class ProgressMonitor {
  private final long checksMax;
  private long appliedBefore;
  private long checksWithoutProgress;

  ProgressMonitor(Duration timeout) {
    this.checksMax = timeout.toSeconds();
  }

  /// @param waiting whether the replica is behind its leader, or knows none
  /// @param fetching whether it is fetching a checkpoint. That may take hours, so it does not
  ///   count. It is no progress either, because it may fail each time.
  synchronized void check(long applied, boolean waiting, boolean fetching) {
    if (!waiting || applied != appliedBefore) {
      checksWithoutProgress = 0;
    } else if (!fetching) {
      checksWithoutProgress++;
    }
    appliedBefore = applied;
  }

  synchronized boolean isStuck() {
    return checksWithoutProgress >= checksMax;
  }
}
