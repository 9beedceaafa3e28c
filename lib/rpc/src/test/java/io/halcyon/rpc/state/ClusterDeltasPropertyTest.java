package io.halcyon.rpc.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RingRecord;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

class ClusterDeltasPropertyTest {
  @SeededTest(runs = 20)
  void aDeltaTurnsAnyStateIntoAnyOther(RandomGenerator random) {
    ClusterState known = state(random);
    for (int i = 0; i < 100; i++) {
      ClusterState next = state(random);
      ClusterState message = ClusterDeltas.encode(known, next);

      known = ClusterDeltas.decode(known, message);

      assertThat(message.getVersion()).isZero();
      assertThat(known).isEqualTo(next);
    }
  }

  @SeededTest(runs = 1)
  void aDeltaFromAnotherVersionIsRefused(RandomGenerator random) {
    ClusterState message = ClusterDeltas.encode(state(random), state(random));
    ClusterState other = ClusterState.newBuilder().setVersion(77).build();

    assertThatThrownBy(() -> ClusterDeltas.decode(other, message))
        .hasMessageContaining("does not apply to version 77");
  }

  /// Draws from few values, so that two states have much in common.
  private static ClusterState state(RandomGenerator random) {
    var state =
        ClusterState.newBuilder()
            .setLevel(Finalization.AFTER)
            .setVersion(random.nextInt(1, 9))
            .setLastShard(random.nextInt(2));
    ids(random).forEach(id -> state.addNodesBuilder().setId(id).setDraining(random.nextBoolean()));
    ids(random).forEach(id -> state.addShardsBuilder().setId(id).setOwnedEpoch(random.nextInt(2)));
    ids(random).forEach(id -> state.putSettings("s" + id, "v" + random.nextInt(2)));
    ids(random).forEach(id -> state.addHoldsBuilder().setId(id));
    if (random.nextInt(4) > 0) {
      state.setRing(ring(random));
    }
    if (random.nextBoolean()) {
      state.getRingChangeBuilder().setGoal(ring(random));
    }
    if (random.nextBoolean()) {
      state.getRingChangeBuilder().setBefore(ring(random)).setBytes(random.nextInt(2));
    }
    if (random.nextBoolean()) {
      state.setUnknownFields(
          UnknownFieldSet.newBuilder().mergeVarintField(999, random.nextInt(2)).build());
    }
    return state.build();
  }

  private static IntStream ids(RandomGenerator random) {
    IntStream ids = random.ints(random.nextInt(8), 0, 5).distinct();
    return random.nextBoolean() ? ids.sorted() : ids;
  }

  private static RingRecord ring(RandomGenerator random) {
    long[] tokens = {0, 1, Long.MAX_VALUE, Long.MIN_VALUE, -1};
    var ring = RingRecord.newBuilder().setEpoch(random.nextInt(2));
    ids(random).sorted().forEach(i -> ring.addTokens(tokens[i]).addShards(random.nextInt(1, 3)));
    return ring.build();
  }
}
