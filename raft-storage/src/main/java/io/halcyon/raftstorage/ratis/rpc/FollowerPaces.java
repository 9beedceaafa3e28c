package io.halcyon.raftstorage.ratis.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.id.NodeId;
import java.util.HashMap;
import java.util.Map;

/// Tracks which voters of one group respond to its leader fastest, and so form the quorum that an
/// entry waits for. The others are *spare*: they can receive many entries at a time, with one
/// message and one fsync. Moraru et al. call this thrifty ("There Is More Consensus in Egalitarian
/// Parliaments", SOSP 2013).
///
/// This is only an optimization: every follower gets every entry, and any quorum commits.
///
/// Thread-safe.
final class FollowerPaces {
  /// A new sample has the weight 1 / SMOOTHING in the moving average.
  private static final int SMOOTHING = 8;

  /// A spare follower replaces a needed one only if its latency is below this fraction of the
  /// other's. This keeps equally fast followers from flapping.
  private static final double CLEARLY_FASTER = 0.75;

  /// A follower's role in the leader's fastest quorum.
  enum Part {
    /// The follower's acknowledgements commit entries.
    NEEDED,
    /// Other followers form a quorum sooner.
    SPARE,
    /// The follower has no vote, or has not responded since its last failure.
    UNKNOWN
  }

  private static final class Pace {
    private long nanos;
    private boolean needed;

    double rank() {
      return needed ? nanos * CLEARLY_FASTER : nanos;
    }
  }

  @GuardedBy("this")
  private final Map<NodeId, Pace> paces = new HashMap<>();

  /// Records the latency of a voter's acknowledgement.
  synchronized void answered(NodeId voter, long nanos) {
    Pace pace = paces.computeIfAbsent(voter, _ -> new Pace());
    pace.nanos = pace.nanos == 0 ? nanos : pace.nanos + (nanos - pace.nanos) / SMOOTHING;
  }

  /// Records how long a follower's oldest append has been unacknowledged so far.
  synchronized void silent(NodeId follower, long nanos) {
    Pace pace = paces.get(follower);
    if (pace != null) {
      pace.nanos = Math.max(pace.nanos, nanos);
    }
  }

  /// Excludes a follower from the fastest quorum until it responds again.
  synchronized void lost(NodeId follower) {
    paces.remove(follower);
  }

  /// Decides a follower's role for the next entries.
  ///
  /// @param voters the number of voters in the group, including the leader
  synchronized Part part(NodeId follower, int voters) {
    Pace own = paces.get(follower);
    if (own == null) {
      return Part.UNKNOWN;
    }
    int faster = 0;
    for (Pace other : paces.values()) {
      faster += other.rank() < own.rank() ? 1 : 0;
    }
    own.needed = faster < voters / 2;
    return own.needed ? Part.NEEDED : Part.SPARE;
  }
}
