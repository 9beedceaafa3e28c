package io.halcyon.raftstorage.ratis.rpc;

/// Implemented by a state machine whose replica may vote but must not always be elected.
public interface Candidacy {
  /// Returns whether the replica may ask for votes. Must not block.
  boolean mayStand();
}
