package io.halcyon.node.replica.host;

import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;

/// Gives the tests of a replica's parts access to those parts in an assembled replica.
public final class ReplicaInternals {
  private ReplicaInternals() {}

  public static ReplicaRole role(Replica replica) {
    return replica.role();
  }

  public static ReplicaData data(Replica replica) {
    return replica.data();
  }

  public static CurrentParticipant participant(Replica replica) {
    return replica.participant();
  }
}
