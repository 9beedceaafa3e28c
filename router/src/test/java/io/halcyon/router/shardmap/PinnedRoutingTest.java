package io.halcyon.router.shardmap;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.proto.v1.ClusterState;
import java.util.List;
import org.junit.jupiter.api.Test;

class PinnedRoutingTest {
  /// Shards 1 and 2 are unpinned, 3 is group 1, and 4 is group 3.
  private static ShardMap map() {
    ClusterState.Builder state = ClusterState.newBuilder();
    for (long token :
        List.of(0L, 1L << 63, PlacementGroups.token(1, 0), PlacementGroups.token(3, 0))) {
      int id = state.getShardsCount() + 1;
      state
          .addShardsBuilder()
          .setId(id)
          .setGroup(PlacementGroups.ofToken(token))
          .addReplicasBuilder()
          .setNode(1);
      state.getRingBuilder().setEpoch(1).addTokens(token).addShards(id);
    }
    return ShardMap.of(state.build(), ShardMap.EMPTY);
  }

  private static byte[] table(int group) {
    return new KeyEncoder()
        .tablePrefix(group == 0 ? 20_000 : StoredKey.firstStorageId(group), 1)
        .toBytes();
  }

  private static List<Integer> scanned(byte[] prefix) {
    return map().shardsOf(prefix, StoredKey.prefixEnd(prefix));
  }

  @Test
  void aScanAsksOnlyTheShardsOfItsGroup() {
    assertThat(scanned(new byte[] {StoredKey.KV})).containsExactly(1, 2);
    assertThat(scanned(table(0))).containsExactly(1, 2);
    assertThat(scanned(table(3))).containsExactly(4);
    assertThat(scanned(new byte[] {StoredKey.SQL})).containsExactly(1, 2, 3, 4);
  }

  @Test
  void keysOfAnUnknownGroupHaveNoRoute() {
    assertThat(scanned(table(2))).containsExactly(Ring.NO_OWNER);
    assertThat(map().route(map().locate(table(2)))).isNull();
  }

  @Test
  void feedsAndDropsAskTheUnpinnedShardsForAnUnknownGroup() {
    assertThat(map().shardsOfPrefixes(List.of(table(3), table(1)))).containsExactly(3, 4);
    assertThat(map().shardsOfPrefixes(List.of(table(3), table(2)))).containsExactly(1, 2, 4);
  }
}
