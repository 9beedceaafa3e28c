package io.halcyon.node.testing;

import io.halcyon.node.placement.Disks;
import io.halcyon.node.placement.Placement;
import io.halcyon.proto.v1.ClusterState;
import java.util.Set;

/// Placement without limits on disks or concurrent moves.
public final class TestPlacement {
  private TestPlacement() {}

  public static ClusterState next(ClusterState state, Set<Long> lost, boolean balance) {
    return Placement.next(
        state, new Placement.Conditions(lost, Disks.UNLIMITED, Integer.MAX_VALUE, balance));
  }
}
