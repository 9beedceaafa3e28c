package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.node.floor.FloorKeeper;

/// What every replica of a node shares when it answers: the clock, the floor, the liveness lease,
/// and the room for locks.
///
/// @param lease says whether this node may answer now
public record Serving(HlcClock clock, FloorKeeper floor, Lease lease, HeldKeys held) {
  /// The node's right to serve (rule C3). Thread-safe.
  public interface Lease {
    /// Returns whether a leader may begin an operation now. It takes its timestamp afterwards.
    boolean valid();

    /// Returns whether a follower may begin a read at a closed timestamp now. This is the liveness
    /// lease, which also keeps the view of the cluster fresh.
    default boolean validForFollower() {
      return valid();
    }

    /// Returns the failure for an operation that a leader cannot begin.
    default Failure refusal() {
      return new Failure.Unavailable("the node holds no liveness lease at the moment");
    }

    /// Returns the session, which an operation notes at its start for {@link #holds}.
    long session();

    /// Returns whether an operation that began in `session` may be answered.
    default boolean holds(long session) {
      return valid() && session() == session;
    }
  }

  boolean mayAnswer(long session) {
    return lease.holds(session);
  }

  long nowNanos() {
    return clock.physical().monotonicNanos();
  }
}
