package io.halcyon.node.testing;

import io.halcyon.core.id.NodeId;
import io.halcyon.txn.floor.Grantors;
import io.halcyon.txn.floor.QuorumFloor;
import java.util.List;

/// Floors that need no reports.
public final class TestFloors {
  private TestFloors() {}

  /// Returns the floor of the only grantor, which waits for the clocks of all these holders.
  public static QuorumFloor grantingTo(NodeId self, List<NodeId> holders) {
    QuorumFloor floor = new QuorumFloor(self);
    floor.adopt(new Grantors(1, List.of(self), List.of(), 0));
    floor.ownHolders(holders);
    return floor;
  }
}
