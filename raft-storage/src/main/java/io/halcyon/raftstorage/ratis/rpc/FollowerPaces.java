package io.halcyon.raftstorage.ratis.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.id.NodeId;
import java.util.HashMap;
import java.util.Map;

/// Knows which voters of one group answer its leader soonest, and so make the majority that an
/// entry waits for. The others are *spare*: they can be given many entries at a time, for one
/// message and one fsync. Moraru et al. call that thrifty ("There Is More Consensus in Egalitarian
/// Parliaments", SOSP 2013).
///
/// Only speed depends on it: every follower gets every entry, and any majority commits.
///
/// Thread-safe.
final class FollowerPaces {
  /// A measurement counts for this part of the mean.
  private static final int SMOOTHING = 8;

  /// A spare follower must take less than this share of another's time to take its place, or equals
  /// would change places all the time.
  private static final double CLEARLY_FASTER = 0.75;

  /// What a follower is to its leader.
  enum Part {
    /// Its answers commit entries.
    NEEDED,
    /// Others make a majority sooner.
    SPARE,
    /// It has no vote, or has not answered since it last failed.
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

  /// A voter has acknowledged an append after so long.
  synchronized void answered(NodeId voter, long nanos) {
    Pace pace = paces.computeIfAbsent(voter, _ -> new Pace());
    pace.nanos = pace.nanos == 0 ? nanos : pace.nanos + (nanos - pace.nanos) / SMOOTHING;
  }

  /// A follower has left an append unanswered for so long, so far.
  synchronized void silent(NodeId follower, long nanos) {
    Pace pace = paces.get(follower);
    if (pace != null) {
      pace.nanos = Math.max(pace.nanos, nanos);
    }
  }

  /// A follower cannot be counted on until it answers again.
  synchronized void lost(NodeId follower) {
    paces.remove(follower);
  }

  /// Decides what a follower is for the next entries.
  ///
  /// @param voters how many the group has, the leader included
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
