package io.halcyon.node.replica.write;

import io.halcyon.core.failure.Failure;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.Lease;
import io.halcyon.node.replica.state.ReplicaRole;
import java.util.List;

/// Responds to committed writes. Thread-safe.
public final class WriteResponder {
  private final ReplicaRole role;
  private final FloorKeeper floor;
  private final Lease lease;

  public WriteResponder(ReplicaRole role, FloorKeeper floor, Lease lease) {
    this.role = role;
    this.floor = floor;
    this.lease = lease;
  }

  /// Responds once the floor has passed `timestamp` (C2). Writes that began under the liveness
  /// lease, as they do below cluster version 12, fail as ambiguous if that lease has lapsed
  /// meanwhile (C3). The timestamp lease (C4) needs no second check.
  public void respondAfterFloor(long timestamp, long session, List<PendingWrite> writes) {
    if (role.isSystem()) {
      // The floor depends on the system shard's writes, so these must not wait for it.
      writes.forEach(PendingWrite::respond);
      return;
    }
    floor.whenPassed(
        timestamp,
        () -> {
          if (lease.holds(session)) {
            writes.forEach(PendingWrite::respond);
          } else {
            Failure failure =
                new Failure.Ambiguous(
                    "the write is committed, but the node lost its liveness lease before it"
                        + " could say so");
            writes.forEach(write -> write.fail(failure));
          }
        });
  }
}
