package io.halcyon.node.replica.write;

import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.ReplicaRole;

/// Responds to committed writes. Thread-safe.
public final class WriteResponder {
  private final ReplicaRole role;
  private final FloorKeeper floor;

  public WriteResponder(ReplicaRole role, FloorKeeper floor) {
    this.role = role;
    this.floor = floor;
  }

  /// Responds once the floor has passed `timestamp` (C2).
  public void respondAfterFloor(long timestamp, PendingWrite write) {
    if (role.isSystem()) {
      // The floor depends on the system shard's writes, so these must not wait for it.
      write.respond();
    } else {
      floor.whenPassed(timestamp, write::respond);
    }
  }
}
