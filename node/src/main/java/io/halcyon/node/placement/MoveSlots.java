package io.halcyon.node.placement;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ShardRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Limits the moves that each node sends or receives at a time. Repairs have slots of their own, so
/// that they never wait for throttled moves. Not thread-safe.
final class MoveSlots {
  private record Slot(long node, boolean repair) {}

  private final Layout layout;
  private final int movesMax;
  private final Map<Slot, Integer> taken = new HashMap<>();
  private boolean refused;

  MoveSlots(ClusterState state, Layout layout, int movesMax) {
    this.layout = layout;
    this.movesMax = movesMax;
    for (ShardRecord shard : state.getShardsList()) {
      // A move that is stuck without a quorum uses no node.
      if (shard.hasMove() && layout.hasMajority(shard)) {
        slots(shard).forEach(slot -> taken.merge(slot, 1, Integer::sum));
      }
    }
  }

  /// The leader sends the data, whichever replica leaves.
  private List<Slot> slots(ShardRecord moving) {
    boolean repair = layout.isRepair(moving);
    return Stream.concat(
            Layout.replicas(moving).stream().filter(layout::isUp).limit(1),
            Stream.of(moving.getMove().getTo()).filter(node -> node != 0))
        .distinct()
        .map(node -> new Slot(node, repair))
        .toList();
  }

  /// Returns whether a move can begin now.
  boolean admits(Move move) {
    return slots(move.begun()).stream().allMatch(this::isFree);
  }

  /// Returns whether a node can take part in another move that is no repair.
  boolean admits(long node) {
    return isFree(new Slot(node, false));
  }

  private boolean isFree(Slot slot) {
    boolean free = taken.getOrDefault(slot, 0) < movesMax;
    refused |= !free;
    return free;
  }

  /// Returns whether a move has not been admitted, and so waits.
  boolean hasRefused() {
    return refused;
  }
}
