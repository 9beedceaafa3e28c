package io.halcyon.node.rebalance;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RingChange;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.TokenMove;
import io.halcyon.txn.movement.MoveRecord;
import io.halcyon.txn.movement.MoveRecord.Phase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The transitions of the cluster state during a token move. Pure.
final class TokenMoves {
  private TokenMoves() {}

  /// Returns whether token moves are paused. An undo overrides an earlier pause.
  static boolean paused(ClusterState state) {
    return !state.getRingChange().getDespitePause()
        && state.getSettingsOrDefault(ClusterSettings.REBALANCE, "").equals(ClusterSettings.PAUSED);
  }

  /// Returns the state with the next move towards the target ring, or without the ring change if it
  /// is complete. Returns the same state if there is nothing to do now.
  ///
  /// A shard that was created while a node was down may have only one replica. Data must not move
  /// to a shard with fewer replicas.
  static ClusterState begun(ClusterState state) {
    if (!state.hasRingChange() || state.hasTokenMove() || paused(state)) {
      return state;
    }
    Ring now = RingCodec.parse(state.getRing());
    Ring goal = RingCodec.parse(state.getRingChange().getGoal());
    Map<Integer, Integer> replicas = new HashMap<>();
    state.getShardsList().forEach(each -> replicas.put(each.getId(), each.getReplicasCount()));
    boolean waits = false;
    TokenMove.Builder move = null;
    for (int i = 0; i < now.size(); i++) {
      ShardId from = now.shard(i);
      ShardId to = goal.ownerOf(now.token(i));
      if (from.equals(to)) {
        continue;
      }
      if (replicas.getOrDefault(to.value(), 0) < replicas.getOrDefault(from.value(), 0)) {
        waits = true;
        continue;
      }
      if (move == null) {
        move = TokenMove.newBuilder().setFrom(from.value()).setTo(to.value());
      }
      if (move.getFrom() == from.value() && move.getTo() == to.value()) {
        move.addTokens(now.token(i));
      }
    }
    if (move == null) {
      return waits ? state : settled(state);
    }
    long id = state.getLastTokenMove() + 1;
    return state.toBuilder()
        .setLastTokenMove(id)
        .setTokenMove(move.setId(id).setPhase(TokenMove.Phase.COPYING))
        .build();
  }

  /// Completes the ring change, and removes the shard that was leaving the ring.
  private static ClusterState settled(ClusterState state) {
    int leaving = state.getRingChange().getLeaving();
    ClusterState.Builder after = state.toBuilder().clearRingChange();
    if (leaving != 0) {
      after.clearShards();
      state.getShardsList().stream()
          .filter(shard -> shard.getId() != leaving)
          .forEach(after::addShards);
    }
    return after.build();
  }

  /// Returns whether the target ring still assigns the moving tokens to the move's target.
  static boolean wanted(ClusterState state) {
    if (!state.hasRingChange()) {
      return false;
    }
    Ring goal = RingCodec.parse(state.getRingChange().getGoal());
    TokenMove move = state.getTokenMove();
    return move.getTokensList().stream()
        .allMatch(token -> goal.ownerOf(token).value() == move.getTo());
  }

  /// Returns whether the source of the current move will be removed with all its data. An undo
  /// returns its tokens, which is safe because a target is cleared before it receives any.
  static boolean sourceEnds(ClusterState state) {
    return state.getRingChange().getLeaving() == state.getTokenMove().getFrom();
  }

  static MoveRecord record(TokenMove move) {
    Phase phase =
        switch (move.getPhase()) {
          case COPYING -> Phase.COPYING;
          case HANDING_OVER -> Phase.HANDING_OVER;
          case CLEANING -> Phase.CLEANING;
          case PHASE_UNSPECIFIED, UNRECOGNIZED ->
              throw new IllegalArgumentException("movement without a phase");
        };
    return new MoveRecord(move.getId(), move.getAttempt(), phase, move.getEpoch());
  }

  private static TokenMove with(TokenMove move, MoveRecord record) {
    TokenMove.Phase phase =
        switch (record.phase()) {
          case COPYING -> TokenMove.Phase.COPYING;
          case HANDING_OVER -> TokenMove.Phase.HANDING_OVER;
          case CLEANING -> TokenMove.Phase.CLEANING;
        };
    return move.toBuilder()
        .setAttempt(record.attempt())
        .setPhase(phase)
        .setEpoch(record.epoch())
        .build();
  }

  /// Returns the state with the move's new record; empty if another mover has taken the move over.
  static Optional<ClusterState> written(ClusterState state, MoveRecord before, MoveRecord after) {
    if (!state.hasTokenMove() || !record(state.getTokenMove()).equals(before)) {
      return Optional.empty();
    }
    return Optional.of(state.toBuilder().setTokenMove(with(state.getTokenMove(), after)).build());
  }

  /// Returns the ring in which the target owns the tokens.
  static Ring handedOver(ClusterState state, long epoch) {
    TokenMove move = state.getTokenMove();
    return RingCodec.parse(state.getRing())
        .withMoved(tokens(move), new ShardId(move.getTo()), new Epoch(epoch));
  }

  static Set<Long> tokens(TokenMove move) {
    return new HashSet<>(move.getTokensList());
  }

  /// Returns the current ring with a new epoch, for a source that owns the tokens again.
  static RingRecord reopened(ClusterState state, long epoch) {
    return state.getRing().toBuilder().setEpoch(epoch).build();
  }

  /// Returns the state with a new ring, in which the ownership of the `changed` shards differs.
  static ClusterState withRing(ClusterState state, RingRecord ring, Set<Integer> changed) {
    ClusterState.Builder after = state.toBuilder().setRing(ring);
    for (ShardRecord.Builder shard : after.getShardsBuilderList()) {
      if (changed.contains(shard.getId())) {
        shard.setOwnedEpoch(ring.getEpoch());
      }
    }
    return after.build();
  }

  static ClusterState progressed(ClusterState state, MoveRecord record, long bytes) {
    if (!state.hasTokenMove() || !record(state.getTokenMove()).equals(record)) {
      return state;
    }
    return state.toBuilder().setTokenMove(state.getTokenMove().toBuilder().setBytes(bytes)).build();
  }

  static ClusterState finished(ClusterState state, MoveRecord record) {
    if (!state.hasTokenMove() || !record(state.getTokenMove()).equals(record)) {
      return state;
    }
    ClusterState.Builder after = state.toBuilder().clearTokenMove();
    if (state.hasRingChange()) {
      RingChange change = state.getRingChange();
      after.setRingChange(
          change.toBuilder().setBytes(change.getBytes() + state.getTokenMove().getBytes()));
    }
    return after.build();
  }
}
