package io.halcyon.txn.floor;

import io.halcyon.core.id.NodeId;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// Decides at the system shard's leader when a joint configuration of {@link Grantors} may end.
///
/// A node acknowledges an epoch once it and all its holders have adopted it, and reads its clock
/// afterwards. When a majority of the old set has done so, no lease rests on the old set alone, and
/// no floor that does can exceed those clocks. The leader merges them, and its own clock becomes
/// {@link Grantors#minHlc}.
///
/// The change from the member floor has no old set. Every member acknowledges it, and the leader
/// must itself be serving under rule C3.
///
/// Thread-safe.
public final class GrantorChange {
  private final Map<NodeId, Long> epochs = new ConcurrentHashMap<>();

  /// Records an acknowledgement. Its clock must already be merged.
  public void acknowledged(NodeId node, long epoch) {
    epochs.merge(node, epoch, Math::max);
  }

  /// Returns whether `joint` may be completed with a clock that is read after this call.
  ///
  /// @param members the nodes that are joining or active
  public boolean mayComplete(Grantors joint, Collection<NodeId> members) {
    Predicate<NodeId> done = node -> epochs.getOrDefault(node, 0L) >= joint.epoch();
    return joint.needsMemberFloor()
        ? members.stream().allMatch(done)
        : joint.current().stream().filter(done).count() > joint.current().size() / 2;
  }
}
