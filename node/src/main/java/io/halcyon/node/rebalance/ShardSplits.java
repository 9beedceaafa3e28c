package io.halcyon.node.rebalance;

import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.ShardSplit;
import io.halcyon.rpc.state.ShardCapacity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The transitions of the cluster state during a shard split (docs/internals/splitting.md). Pure.
public final class ShardSplits {
  private ShardSplits() {}

  /// Returns why a shard cannot split now; empty if it can.
  public static Optional<RingChangeRejection> rejection(ClusterState state, ShardId parent) {
    if (parent.equals(ShardId.SYSTEM)) {
      return Optional.of(
          RingChangeRejection.invalid("it is the system shard, which owns no tokens"));
    }
    Optional<RingChangeRejection> inProgress = RingChangeRejection.inProgress(state);
    if (inProgress.isPresent()) {
      return inProgress;
    }
    if (!state.getRing().getShardsList().contains(parent.value())) {
      return Optional.of(RingChangeRejection.invalid("it is not on the ring"));
    }
    ShardRecord record = record(state, parent.value());
    if (record.hasMove()) {
      return Optional.of(RingChangeRejection.temporary("one of its replicas is moving"));
    }
    if (2 * MoveCalls.hosts(state, parent.value()).size() <= record.getReplicasCount()) {
      return Optional.of(
          RingChangeRejection.invalid("it has no majority of replicas on active nodes"));
    }
    Optional<String> full =
        ShardCapacity.refusal(state, record.getGroup()).or(() -> fullHost(state, record));
    if (full.isPresent()) {
      return full.map(RingChangeRejection::invalid);
    }
    if (RingCodec.parse(state.getRing()).refinedFor(parent).isEmpty()) {
      return Optional.of(
          RingChangeRejection.invalid(
              "it has one virtual node, and the ring has no room for more"));
    }
    return Optional.empty();
  }

  /// Both halves begin on the parent's nodes.
  private static Optional<String> fullHost(ClusterState state, ShardRecord parent) {
    Map<Long, Integer> held = ShardCapacity.replicasByNode(state);
    List<Long> hosts = ShardCapacity.holders(parent);
    return state.getNodesList().stream()
        .filter(node -> hosts.contains(node.getId()))
        .filter(node -> held.getOrDefault(node.getId(), 0) >= ShardCapacity.replicasMax(node))
        .findFirst()
        .map(node ->
            "the memory of n%d holds only %d replicas; wait until some have moved, or give it more memory"
                .formatted(node.getId(), node.getReplicasMax()));
  }

  /// Returns the state in which a split is recorded; {@link ShardSplitter} carries it out.
  ///
  /// @throws HalcyonException if there is a {@link #rejection}
  public static ClusterState begin(ClusterState state, ShardId parent) {
    requireSplittable(state, parent);
    Ring ring = RingCodec.parse(state.getRing()).refinedFor(parent).orElseThrow();
    List<Long> vnodes = ring.vnodesOf(parent);
    return recorded(state, ring, parent, vnodes.get(vnodes.size() / 2));
  }

  /// As {@link #begin(ClusterState, ShardId)}, for halves of unequal shares.
  ///
  /// @param firstToken the child's first token: any of the parent's but its first
  public static ClusterState begin(ClusterState state, ShardId parent, long firstToken) {
    requireSplittable(state, parent);
    Ring ring = RingCodec.parse(state.getRing()).cutAt(List.of(firstToken));
    if (ring.vnodesOf(parent).indexOf(firstToken) < 1) {
      throw new IllegalArgumentException(
          "token %016x does not divide shard %s".formatted(firstToken, parent));
    }
    return recorded(state, ring, parent, firstToken);
  }

  private static void requireSplittable(ClusterState state, ShardId parent) {
    Optional<RingChangeRejection> refused = rejection(state, parent);
    if (refused.isPresent()) {
      throw refused.get().exception("shard " + parent + " cannot be split: ");
    }
  }

  private static ClusterState recorded(
      ClusterState state, Ring ring, ShardId parent, long firstToken) {
    int child = RingPlans.lastShard(state) + 1;
    long epoch = ring.epoch().value() + 1;
    // With the same preferred leader, balancing would pause the parent a second time at once.
    List<ReplicaRecord> replicas = new ArrayList<>(record(state, parent.value()).getReplicasList());
    Collections.rotate(replicas, -1);
    return state.toBuilder()
        .setRing(RingCodec.toRecord(ring))
        .setLastShard(child)
        .addShards(
            ShardRecord.newBuilder()
                .setId(child)
                .addAllReplicas(replicas)
                .addAllCopyset(record(state, parent.value()).getCopysetList())
                .setFounded(true)
                .setGroup(record(state, parent.value()).getGroup())
                .setOwnedEpoch(epoch)
                .setSplitFrom(parent.value())
                .setSplitEpoch(epoch))
        .setSplit(
            ShardSplit.newBuilder()
                .setParent(parent.value())
                .setChild(child)
                .setFirstToken(firstToken))
        .build();
  }

  /// Returns the ring after the split in progress.
  static Ring ringAfter(ClusterState state) {
    ShardSplit split = state.getSplit();
    Ring ring = RingCodec.parse(state.getRing());
    Set<Long> moved =
        ring.vnodesOf(new ShardId(split.getParent())).stream()
            .filter(token -> Long.compareUnsigned(token, split.getFirstToken()) >= 0)
            .collect(Collectors.toSet());
    return ring.withMoved(
        moved,
        new ShardId(split.getChild()),
        new Epoch(record(state, split.getChild()).getSplitEpoch()));
  }

  /// Returns the ownership record of both halves: {@link #ringAfter} with each run of other shards'
  /// vnodes merged into one.
  static RingRecord ownership(ClusterState state) {
    return RingCodec.ownedPart(
        RingCodec.toRecord(ringAfter(state)),
        Set.of(state.getSplit().getParent(), state.getSplit().getChild()));
  }

  static boolean isPublished(ClusterState state) {
    return state.getRing().getShardsList().contains(state.getSplit().getChild());
  }

  /// Returns the state with the child on the ring; the same state if `split` has finished.
  static ClusterState published(ClusterState state, ShardSplit split) {
    return state.getSplit().equals(split)
        ? TokenMoves.withRing(
            state, RingCodec.toRecord(ringAfter(state)), Set.of(split.getParent()))
        : state;
  }

  static ClusterState finished(ClusterState state, ShardSplit split) {
    return state.getSplit().equals(split) ? state.toBuilder().clearSplit().build() : state;
  }

  private static ShardRecord record(ClusterState state, int shard) {
    return state.getShardsList().stream()
        .filter(each -> each.getId() == shard)
        .findAny()
        .orElseThrow();
  }
}
