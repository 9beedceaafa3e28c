package io.halcyon.router.dispatch;

import io.halcyon.core.hlc.PhysicalClock;

/// An attempt that has used half its timeout without a response. It stays in flight for as long as
/// its node confirms, within the other half each time, that it still leads the shard.
///
/// Owned by the event loop of the attempt's connection.
final class OverdueAttempt {
  private final PhysicalClock clock;
  private final LeaderProbes.Prober prober;
  private final int timeouts;
  private long probedNanos;
  private long confirmations;
  private boolean confirmed;

  /// @param timeouts the operation's earlier timeouts, each of which doubles this one
  OverdueAttempt(PhysicalClock clock, LeaderProbes.Prober prober, int timeouts) {
    this.clock = clock;
    this.prober = prober;
    this.timeouts = timeouts;
    this.probedNanos = clock.monotonicNanos();
    this.confirmations = prober.confirmations();
  }

  /// Probes the node, and returns how long it has left to confirm; not positive if that time is up.
  long probe(NodeLink link) {
    long now = clock.monotonicNanos();
    if (prober.confirmations() != confirmations) {
      confirmations = prober.confirmations();
      probedNanos = now;
      confirmed = true;
    }
    long left = probedNanos + clock.stretch(prober.timeoutNanos(now) << timeouts) - now;
    if (left > 0) {
      prober.probe(link);
    } else {
      confirmed = false;
    }
    return left;
  }

  void discardConfirmations() {
    confirmations = prober.confirmations();
    confirmed = false;
  }

  /// Returns whether the node is known to be merely slow.
  boolean isLeaderConfirmed() {
    return confirmed || prober.confirmations() != confirmations;
  }
}
