package io.halcyon.node;

/// Sets the cluster version without the checks of an upgrade, also to a lower one.
public final class ForcedClusterVersion {
  private ForcedClusterVersion() {}

  /// @param leader the node that leads the system shard
  public static void set(Node leader, int version) {
    var _ =
        leader
            .current()
            .orElseThrow()
            .systemLeader()
            .change(state -> state.toBuilder().setLevel(version).build());
  }
}
