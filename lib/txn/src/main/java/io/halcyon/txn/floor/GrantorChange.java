package io.halcyon.txn.floor;

import io.halcyon.core.id.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Decides at the system shard's leader when a joint configuration of {@link Grantors} may end.
///
/// A node acknowledges an epoch once it and all its holders have adopted it, and reads its clock
/// afterwards. When a majority of the old set has done so, no lease rests on the old set alone, and
/// no floor that does can exceed those clocks. The leader merges them, and its own clock becomes
/// {@link Grantors#minHlc}.
///
/// Thread-safe.
public final class GrantorChange {
  private final Map<NodeId, Long> epochs = new ConcurrentHashMap<>();

  /// Records an acknowledgement. Its clock must already be merged.
  public void acknowledged(NodeId node, long epoch) {
    epochs.merge(node, epoch, Math::max);
  }

  /// Returns whether `joint` may be completed with a clock that is read after this call.
  public boolean mayComplete(Grantors joint) {
    return joint.current().stream()
            .filter(node -> epochs.getOrDefault(node, 0L) >= joint.epoch())
            .count()
        > joint.current().size() / 2;
  }
}
