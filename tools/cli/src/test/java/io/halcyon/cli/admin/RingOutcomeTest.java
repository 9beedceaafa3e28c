package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.EvenShares;
import io.halcyon.proto.v1.MoveVnode;
import io.halcyon.proto.v1.RemoveShard;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RingOutcomeTest {
  private static final Ring UNEVEN =
      Ring.initial(new TreeMap<>(Map.of(new ShardId(1), 200, new ShardId(2), 56)));

  private static RingReport settled(Ring ring, int version) {
    var state = ClusterState.newBuilder().setVersion(version).setRing(RingCodec.toRecord(ring));
    return RingReport.of(state.build(), 0);
  }

  private static void check(ChangeRingRequest.Builder request, Ring goal, String missing) {
    var begun = ChangeRingResponse.newBuilder().setShard(3).setStateVersion(5).build();
    RingOutcome outcome = new RingOutcome(request.build(), begun);

    assertThat(outcome.isDecided(settled(UNEVEN, 4))).as("an older state").isFalse();
    assertThat(outcome.undone(settled(UNEVEN, 9))).contains(missing);
    assertThat(outcome.undone(settled(goal, 9))).isEmpty();
    assertThat(outcome.isComplete(settled(goal, 9))).isTrue();
  }

  @Test
  void anUndoBetweenTwoPollsIsNoticedForEveryKindOfChange() {
    long token = UNEVEN.token(0);
    ShardId other = new ShardId(3 - UNEVEN.shard(0).value());
    check(
        ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()),
        UNEVEN.withShard(new ShardId(3), 1),
        "s3 is not added");
    check(
        ChangeRingRequest.newBuilder().setRemoveShard(RemoveShard.newBuilder().setShard(2)),
        UNEVEN.withoutShard(new ShardId(2)),
        "s2 stays");
    check(
        ChangeRingRequest.newBuilder()
            .setMoveVnode(MoveVnode.newBuilder().setToken(token).setTo(other.value())),
        UNEVEN.withMoved(Set.of(token), other, UNEVEN.epoch()),
        "the virtual node does not move to s" + other.value());
    check(
        ChangeRingRequest.newBuilder().setEvenShares(EvenShares.getDefaultInstance()),
        UNEVEN.evened(),
        "the shares stay uneven");
  }
}
