package io.halcyon.raftstorage.ratis.rpc;

/// Implemented by a state machine whose replica may vote but is not always eligible for election.
///
/// Without its workaround for Ratis, this test fails:
/// - `InheritedStoreR3IT#emptyReplicasElectOnlyTheOneThatHasTheData`
public interface ElectionEligibility {
  /// Returns whether the replica may request votes. Must not block.
  boolean mayStand();
}
