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
final class FollowerLatencies {
  /// A new sample has the weight 1 / SMOOTHING in the moving average.
  private static final int SMOOTHING = 8;

  /// A spare follower replaces a needed one only if its latency is below this fraction of the
  /// other's. This keeps equally fast followers from flapping.
  private static final double CLEARLY_FASTER = 0.75;

  /// A follower's role in the leader's fastest quorum.
  enum QuorumRole {
    /// The follower's acknowledgements commit entries.
    NEEDED,
    /// Other followers form a quorum sooner.
    SPARE,
    /// The follower has no vote, or has not responded since its last failure.
    UNKNOWN
  }

  private static final class Latency {
    private long nanos;
    private boolean needed;

    double rank() {
      return needed ? nanos * CLEARLY_FASTER : nanos;
    }
  }

  @GuardedBy("this")
  private final Map<NodeId, Latency> latencies = new HashMap<>();

  /// Records the latency of a voter's acknowledgement.
  synchronized void recordAck(NodeId voter, long nanos) {
    Latency latency = latencies.computeIfAbsent(voter, _ -> new Latency());
    latency.nanos =
        latency.nanos == 0 ? nanos : latency.nanos + (nanos - latency.nanos) / SMOOTHING;
  }

  /// Records how long a follower's oldest append has been unacknowledged so far.
  synchronized void recordOutstanding(NodeId follower, long nanos) {
    Latency latency = latencies.get(follower);
    if (latency != null) {
      latency.nanos = Math.max(latency.nanos, nanos);
    }
  }

  /// Excludes a follower from the fastest quorum until it responds again.
  synchronized void remove(NodeId follower) {
    latencies.remove(follower);
  }

  /// Decides a follower's role for the next entries.
  ///
  /// @param voters the number of voters in the group, including the leader
  synchronized QuorumRole assignRole(NodeId follower, int voters) {
    Latency own = latencies.get(follower);
    if (own == null) {
      return QuorumRole.UNKNOWN;
    }
    int faster = 0;
    for (Latency other : latencies.values()) {
      faster += other.rank() < own.rank() ? 1 : 0;
    }
    own.needed = faster < voters / 2;
    return own.needed ? QuorumRole.NEEDED : QuorumRole.SPARE;
  }
}
