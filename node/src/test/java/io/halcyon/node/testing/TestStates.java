package io.halcyon.node.testing;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.ClusterState;
import java.util.SortedMap;
import java.util.TreeMap;

/// Large cluster states.
public final class TestStates {
  private TestStates() {}

  /// Returns version 1 of a cluster whose shards have 13 vnodes each.
  public static ClusterState withShards(int shards, int level) {
    var state = ClusterState.newBuilder().setVersion(1).setLevel(level);
    SortedMap<ShardId, Integer> vnodes = new TreeMap<>();
    for (int id = 1; id <= shards; id++) {
      vnodes.put(new ShardId(id), 13);
      state.addShardsBuilder().setId(id).addReplicasBuilder().setNode(1);
    }
    return state.setRing(RingCodec.toRecord(Ring.initial(vnodes))).build();
  }

  /// Returns the next version, which adds a setting of so many bytes.
  public static ClusterState grown(ClusterState state, int bytes) {
    return state.toBuilder()
        .setVersion(state.getVersion() + 1)
        .putSettings("v" + state.getVersion(), "x".repeat(bytes))
        .build();
  }
}
