package io.halcyon.node.rebalance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RemoveShard;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.TokenMove;
import io.halcyon.proto.v1.UndoRingChange;
import io.halcyon.rpc.state.RingChanges;
import io.halcyon.txn.movement.MoveRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RingPlansTest {
  private static ClusterState state() {
    ClusterState.Builder state = ClusterState.newBuilder();
    for (int node = 1; node <= 3; node++) {
      state.addNodes(NodeRecord.newBuilder().setId(node).setLiveness(NodeRecord.Liveness.ACTIVE));
    }
    for (int shard = 0; shard <= 2; shard++) {
      ShardRecord.Builder record = ShardRecord.newBuilder().setId(shard);
      for (int node = 1; node <= 3; node++) {
        record.addReplicas(ReplicaRecord.newBuilder().setNode(node));
      }
      state.addShards(record);
    }
    return state
        .setRing(
            RingCodec.toRecord(
                Ring.initial(new TreeMap<>(Map.of(new ShardId(1), 128, new ShardId(2), 128)))))
        .build();
  }

  private static final ChangeRingRequest ADD =
      ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()).build();

  private static ClusterState planned(ClusterState state, ChangeRingRequest request) {
    return new RingPlans(request, 1_000).apply(state);
  }

  /// Moves everything that is to move, as if every movement went well.
  private static ClusterState moved(ClusterState planned) {
    ClusterState state = TokenMoves.begun(planned);
    while (state.hasTokenMove()) {
      TokenMove move = state.getTokenMove();
      MoveRecord record = TokenMoves.record(move);
      long epoch = state.getRing().getEpoch() + 1;
      state =
          TokenMoves.withRing(
              state,
              RingCodec.toRecord(TokenMoves.handedOver(state, epoch)),
              Set.of(move.getFrom(), move.getTo()));
      state = TokenMoves.begun(TokenMoves.finished(state, record));
    }
    return state;
  }

  @Test
  void aNewShardTakesItsShareInOneMovementFromEachOfTheOthers() {
    RingPlans plans = new RingPlans(ADD, 1_000);
    ClusterState planned = plans.apply(state());
    assertThat(plans.response().getShard()).isEqualTo(3);
    assertThat(plans.response().getVnodes()).isEqualTo(85);
    assertThat(planned.getShards(3).getReplicasCount()).isEqualTo(3);

    ClusterState after = moved(planned);
    assertThat(after.getLastTokenMove()).isEqualTo(2);
    assertThat(after.getRing().getEpoch()).isEqualTo(3);
    assertThat(RingCodec.parse(after.getRing()).counts().get(3)).isEqualTo(85);
    assertThat(after.hasRingChange()).isFalse();
    assertThat(after.getShardsList().stream().map(ShardRecord::getOwnedEpoch))
        .containsExactlyInAnyOrder(0L, 2L, 3L, 3L);
  }

  @Test
  void aShardWithFewerReplicasThanOthersGetsNothingYet() {
    ClusterState.Builder down = state().toBuilder();
    down.getNodesBuilder(2).setLiveness(NodeRecord.Liveness.DOWN);
    ClusterState founded = planned(down.build(), ADD);
    assertThat(founded.getShards(3).getReplicasCount()).isEqualTo(1);
    assertThat(TokenMoves.begun(founded)).isEqualTo(founded);

    ClusterState.Builder grown = founded.toBuilder();
    grown
        .getShardsBuilder(3)
        .addReplicas(ReplicaRecord.newBuilder().setNode(2))
        .addReplicas(ReplicaRecord.newBuilder().setNode(3));
    assertThat(moved(grown.build()).hasRingChange()).isFalse();
  }

  @Test
  void aShardThatLeavesGivesEverythingAwayAndItsNumberIsNotUsedAgain() {
    ClusterState three = moved(planned(state(), ADD));
    ChangeRingRequest remove =
        ChangeRingRequest.newBuilder().setRemoveShard(RemoveShard.newBuilder().setShard(3)).build();
    ClusterState two = moved(planned(three, remove));
    assertThat(two.getShardsList()).noneMatch(shard -> shard.getId() == 3);
    assertThat(RingCodec.parse(two.getRing()).counts()).isEqualTo(Map.of(1, 128, 2, 128));

    RingPlans again = new RingPlans(ADD, 1_000);
    var _ = again.apply(two);
    assertThat(again.response().getShard()).isEqualTo(4);
  }

  @Test
  void undoneTheShardThatWasAddedEnds() {
    ClusterState begun = TokenMoves.begun(planned(state(), ADD));
    assertThat(TokenMoves.wanted(begun)).isTrue();
    ClusterState undone =
        planned(
            begun,
            ChangeRingRequest.newBuilder().setUndo(UndoRingChange.getDefaultInstance()).build());
    assertThat(TokenMoves.wanted(undone)).isFalse();
    ClusterState after =
        moved(TokenMoves.finished(undone, TokenMoves.record(undone.getTokenMove())));
    assertThat(after.getShardsList()).hasSize(3);
    assertThat(RingCodec.parse(after.getRing()).counts()).isEqualTo(Map.of(1, 128, 2, 128));
  }

  private static ChangeRingRequest undo(long startedMillis) {
    return ChangeRingRequest.newBuilder()
        .setUndo(UndoRingChange.newBuilder().setStartedMillis(startedMillis))
        .build();
  }

  @Test
  void aRepeatedUndoChangesNothingEvenAfterAPause() {
    var remove =
        ChangeRingRequest.newBuilder().setRemoveShard(RemoveShard.newBuilder().setShard(2)).build();
    ClusterState removing = planned(state(), remove);
    assertThat(RingChanges.describe(removing.getRingChange()))
        .isEqualTo("removing s2: data moves from s2 to s1");

    ClusterState undone = planned(removing, undo(1_000));
    ClusterState paused =
        RingPlans.rebalance(undone, SetRebalanceRequest.newBuilder().setPaused(true).build());

    assertThat(RingChanges.describe(paused.getRingChange()))
        .isEqualTo("undoing the removal of s2: data moves back from s1 to s2");
    assertThat(planned(undone, undo(0))).isEqualTo(undone);
    assertThat(planned(paused, undo(1_000)).getRingChange()).isEqualTo(undone.getRingChange());
    assertThat(moved(planned(paused, undo(0))).getShardsList()).hasSize(3);
  }

  @Test
  void anUndoThatAnEarlierReleaseStoredIsRecognized() {
    ClusterState.Builder stored = planned(planned(state(), ADD), undo(0)).toBuilder();
    stored.getRingChangeBuilder().clearUndoing();
    ClusterState undone = stored.build();

    assertThat(planned(undone, undo(0))).isEqualTo(undone);
  }

  @Test
  void anUndoTakesItsOwnThrottleAndLeavesALaterChangeAlone() {
    ClusterState adding = planned(state(), ADD);

    assertThatThrownBy(() -> planned(adding, undo(999)))
        .hasMessageContaining("another has begun: adding s3: data moves from s1, s2 to s3");
    var throttled = undo(1_000).toBuilder().setBytesPerSecond(77).build();
    assertThat(planned(adding, throttled).getRingChange().getBytesPerSecond()).isEqualTo(77);
  }

  @Test
  void anUndoRunsDuringAPauseAndCanBePausedItself() {
    SetRebalanceRequest pause = SetRebalanceRequest.newBuilder().setPaused(true).build();
    ChangeRingRequest undo =
        ChangeRingRequest.newBuilder().setUndo(UndoRingChange.getDefaultInstance()).build();
    ClusterState paused = RingPlans.rebalance(planned(state(), ADD), pause);
    assertThat(moved(paused)).isEqualTo(paused);

    ClusterState undone = planned(paused, undo);
    assertThat(moved(RingPlans.rebalance(undone, pause)).hasRingChange()).isTrue();
    ClusterState after = moved(undone);
    assertThat(after.hasRingChange()).isFalse();
    assertThat(after.getShardsList()).hasSize(3);
    assertThat(TokenMoves.paused(after)).as("automatic balancing stays paused").isTrue();
  }

  @Test
  void aShardIsAddedByASplitOnlyIfThatIsPreferredAndCanBeginNow() {
    var bySplit = ADD.toBuilder().setAddShard(AddShard.newBuilder().setPreferSplit(true)).build();
    ClusterState able = state();
    RingPlans plans = new RingPlans(bySplit, 1_000);
    assertThat(plans.apply(able).getSplit().getParent()).isOne();
    assertThat(plans.response().getShard()).isEqualTo(3);
    assertThat(plans.response().getVnodes()).isEqualTo(64);

    ClusterState.Builder moving = able.toBuilder();
    moving.getShardsBuilder(1).getMoveBuilder().setFrom(1);
    assertThat(planned(moving.build(), bySplit).getSplit().getParent()).isEqualTo(2);

    moving.getShardsBuilder(2).getMoveBuilder().setFrom(1);
    var pause = SetRebalanceRequest.newBuilder().setPaused(true).build();
    assertThat(
            List.of(
                planned(able, ADD),
                planned(moving.build(), bySplit),
                planned(RingPlans.rebalance(able, pause), bySplit)))
        .allMatch(state -> state.hasRingChange() && !state.hasSplit());
  }

  @Test
  void oneChangeAtATime() {
    ClusterState planned = planned(state(), ADD);
    assertThatThrownBy(() -> planned(planned, ADD))
        .isInstanceOf(HalcyonException.class)
        .hasMessageContaining("already moving");
  }

  @Test
  void anOrderThatComesAgainAddsNoSecondShard() {
    ChangeRingRequest order = ADD.toBuilder().setId(7).build();
    RingPlans first = new RingPlans(order, 1_000);
    ClusterState begun = first.apply(state());
    for (ClusterState later : List.of(begun, moved(begun))) {
      RingPlans again = new RingPlans(order, 2_000);
      assertThat(again.apply(later)).isEqualTo(later);
      assertThat(again.response()).isEqualTo(first.response());
    }
  }
}
