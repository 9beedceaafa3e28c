package io.halcyon.raftstorage.ratis.rpc;

/// Implemented by a state machine whose replica may vote but is not always eligible for election.
public interface ElectionEligibility {
  /// Returns whether the replica may request votes. Must not block.
  boolean mayStand();
}
