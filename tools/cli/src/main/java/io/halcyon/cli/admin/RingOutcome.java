package io.halcyon.cli.admin;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.MoveVnode;
import io.halcyon.rpc.state.RingChanges;
import java.util.Optional;

/// Checks that a requested ring change has had its effect. The ring itself is the evidence, because
/// an undo can begin and end between two polls.
record RingOutcome(ChangeRingRequest request, ChangeRingResponse begun) {
  /// Returns whether the change is complete, or known to have been undone.
  boolean isDecided(RingReport report) {
    return isComplete(report) || undone(report).isPresent();
  }

  boolean isComplete(RingReport report) {
    return report.settled() && report.state().getVersion() >= begun.getStateVersion();
  }

  /// Returns what the undo has prevented; empty unless the change is known to have been undone.
  Optional<String> undone(RingReport report) {
    ClusterState state = report.state();
    if (state.getVersion() < begun.getStateVersion()) {
      return Optional.empty();
    }
    if (RingChanges.isUndo(state.getRingChange())) {
      return missingFrom(RingCodec.parse(state.getRingChange().getGoal()));
    }
    return report.settled() ? missingFrom(RingCodec.parse(state.getRing())) : Optional.empty();
  }

  private Optional<String> missingFrom(Ring ring) {
    return switch (request.getChangeCase()) {
      case ADD_SHARD ->
          unless(
              ring.shards().contains(new ShardId(begun.getShard())),
              "s" + begun.getShard() + " is not added");
      case REMOVE_SHARD -> {
        int shard = request.getRemoveShard().getShard();
        yield unless(!ring.shards().contains(new ShardId(shard)), "s" + shard + " stays");
      }
      case MOVE_VNODE -> {
        MoveVnode move = request.getMoveVnode();
        yield unless(
            ring.ownerOf(move.getToken()).value() == move.getTo(),
            "the virtual node does not move to s" + move.getTo());
      }
      case EVEN_SHARES ->
          unless(ring.evened().counts().equals(ring.counts()), "the shares stay uneven");
      // These cannot be undone.
      case SPLIT_SHARD, UNDO, CHANGE_NOT_SET -> Optional.empty();
    };
  }

  private static Optional<String> unless(boolean achieved, String missing) {
    return achieved ? Optional.empty() : Optional.of(missing);
  }
}
