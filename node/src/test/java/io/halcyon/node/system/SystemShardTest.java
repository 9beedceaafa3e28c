package io.halcyon.node.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.version.Finalization;
import io.halcyon.node.rebalance.RingPlans;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.testing.TestShard;
import io.halcyon.node.testing.TestStates;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.version.ClusterVersions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The stored cluster state, on real replicas.
class SystemShardTest {
  @TempDir Path directory;
  private TestShard shard;

  @BeforeEach
  void start() throws IOException {
    shard = new TestShard(directory, ShardId.SYSTEM, 3, ReplicaConfig.DEFAULT);
    shard.lead(1);
  }

  @AfterEach
  void stop() {
    shard.close();
  }

  @Test
  void aStateBeyondTheValueLimitIsStoredAndReadByEveryReplica() {
    SystemShard leader = seeded(TestStates.withShards(5_000, Finalization.AFTER));
    SystemShard follower = at(2);
    var removal = ChangeRingRequest.newBuilder();
    removal.getRemoveShardBuilder().setShard(7);

    ClusterState state = update(leader, new RingPlans(removal.build(), 0)::apply);
    assertThat(state.getSerializedSize()).isGreaterThan(StoredKey.VALUE_BYTES_MAX);

    // The later changes write a snapshot.
    for (int i = 0; i < 4; i++) {
      state = update(leader, before -> TestStates.grown(before, 1_500));
      assertThat(follower.applied().orElseThrow().equals(state)).as("cached").isTrue();
      assertThat(at(3).applied().orElseThrow().equals(state)).as("read afresh").isTrue();
    }
  }

  @Test
  void aWholeRecordOfAnOldClusterIsRead() {
    ClusterState old = TestStates.withShards(100, ClusterVersions.OLDEST_MIGRATED);

    assertThat(StateRecords.NONE.read(old.toByteString(), List::of).state()).isEqualTo(old);
  }

  private SystemShard at(int node) {
    return new SystemShard(shard.replica(node), shard.node(node).time()::millis);
  }

  private SystemShard seeded(ClusterState state) {
    SystemShard leader = at(1);
    return shard.call(() -> {
      leader.seed(state);
      return leader;
    });
  }

  private ClusterState update(SystemShard leader, UnaryOperator<ClusterState> change) {
    return shard.call(() -> leader.update(change));
  }
}
