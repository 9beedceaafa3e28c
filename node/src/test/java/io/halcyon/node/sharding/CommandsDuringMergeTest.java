package io.halcyon.node.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.rebalance.RingPlans;
import io.halcyon.node.testing.TestShard;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RemoveShard;
import io.halcyon.proto.v1.ShardingDecision;
import org.junit.jupiter.api.Test;

class CommandsDuringMergeTest {
  private static final long BEGUN_MILLIS = 1_000;

  private final ClusterState merging =
      ShardingRecords.begun(
          ClusterState.newBuilder().setRing(TestShard.ring(new ShardId(1), new ShardId(2))).build(),
          ShardingDecision.newBuilder()
              .setCause(ShardingDecision.Cause.COLD)
              .setShard(2)
              .setOtherShard(1)
              .build(),
          BEGUN_MILLIS);

  @Test
  void aCommandIsRetriedDuringAMerge() {
    Failure failure = failureOfAddingAShard(merging);

    assertThat(failure).isInstanceOf(Failure.Overloaded.class);
    assertThat(failure.message()).contains("s2 is being merged");
  }

  @Test
  void aCommandIsRefusedDuringAPausedMerge() {
    ClusterState paused =
        merging.toBuilder().putSettings(ClusterSettings.REBALANCE, ClusterSettings.PAUSED).build();

    assertThat(failureOfAddingAShard(paused)).isInstanceOf(Failure.Invalid.class);
  }

  @Test
  void aLaterRemovalOfTheSameShardIsNoMerge() {
    ClusterState undone = merging.toBuilder().clearRingChange().build();
    var remove =
        ChangeRingRequest.newBuilder().setRemoveShard(RemoveShard.newBuilder().setShard(2));
    ClusterState removing = new RingPlans(remove.build(), BEGUN_MILLIS + 1).apply(undone);

    assertThat(failureOfAddingAShard(removing)).isInstanceOf(Failure.Invalid.class);
  }

  private static Failure failureOfAddingAShard(ClusterState state) {
    var add = ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()).build();
    return catchThrowableOfType(HalcyonException.class, () -> new RingPlans(add, 0).apply(state))
        .failure();
  }
}
