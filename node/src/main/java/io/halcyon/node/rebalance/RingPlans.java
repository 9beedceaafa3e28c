package io.halcyon.node.rebalance;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.placement.Placement;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.RingChange;
import io.halcyon.proto.v1.RingOrder;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.RingChanges;
import io.halcyon.rpc.state.ShardCapacity;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Converts an operator's request into a target ring, which {@link TokenMover} then implements.
///
/// {@link #apply} is pure except that it sets the response, and may be called again with a newer
/// state.
public final class RingPlans {
  private final ChangeRingRequest request;
  private final long nowMillis;
  private ChangeRingResponse response = ChangeRingResponse.getDefaultInstance();

  public RingPlans(ChangeRingRequest request, long nowMillis) {
    this.request = request;
    this.nowMillis = nowMillis;
  }

  /// Returns the response of the last {@link #apply}.
  public ChangeRingResponse response() {
    return response;
  }

  /// Returns the state in which the requested change is recorded.
  ///
  /// @throws HalcyonException with `Invalid` if the change is impossible
  public ClusterState apply(ClusterState state) {
    RingOrder last = state.getLastRingOrder();
    if (request.getId() == 0) {
      return planned(state);
    }
    if (request.getId() == last.getId()) {
      response =
          ChangeRingResponse.newBuilder()
              .setShard(last.getShard())
              .setVnodes(last.getVnodes())
              .build();
      return state;
    }
    ClusterState.Builder after = planned(state).toBuilder();
    return after
        .setLastRingOrder(
            RingOrder.newBuilder()
                .setId(request.getId())
                .setShard(response.getShard())
                .setVnodes(response.getVnodes()))
        .build();
  }

  /// Returns whether a ring change is in progress. Only one runs at a time.
  public static boolean isChanging(ClusterState state) {
    return RingChangeRejection.inProgress(state).isPresent();
  }

  private ClusterState planned(ClusterState state) {
    if (request.hasUndo()) {
      Optional<RingChangeRejection> irreversible = RingChangeRejection.irreversible(state);
      if (irreversible.isPresent()) {
        throw invalid(irreversible.get().cause() + ", which cannot be undone");
      }
      return undone(state);
    }
    Optional<RingChangeRejection> refused = RingChangeRejection.inProgress(state);
    if (refused.isPresent()) {
      throw refused.get().exception("");
    }
    Ring ring = RingCodec.parse(state.getRing());
    try {
      return switch (request.getChangeCase()) {
        case ADD_SHARD ->
            shardToSplit(state, ring)
                .map(parent -> split(state, parent))
                .orElseGet(() -> added(state, ring));
        case REMOVE_SHARD -> {
          ShardId leaving = new ShardId(request.getRemoveShard().getShard());
          yield changed(state, ring, ring.withoutShard(leaving), leaving.value(), 0);
        }
        case MOVE_VNODE -> {
          ShardId to = new ShardId(request.getMoveVnode().getTo());
          if (!ring.shards().contains(to)) {
            throw invalid("shard " + to + " is not on the ring");
          }
          long token = ring.token(ring.entryOf(request.getMoveVnode().getToken()));
          yield changed(state, ring, ring.withMoved(Set.of(token), to, ring.epoch()), 0, 0);
        }
        case SPLIT_SHARD -> split(state, new ShardId(request.getSplitShard().getShard()));
        case EVEN_SHARES -> changed(state, ring, ring.evened(), 0, 0);
        case UNDO, CHANGE_NOT_SET -> throw invalid("no change was specified");
      };
    } catch (IllegalArgumentException e) {
      throw invalid("invalid ring change: " + e.getMessage());
    }
  }

  /// Returns the state with `goal` as the target ring. Its owners must differ from the current
  /// ring's, and no token move may be in progress.
  public ClusterState towards(ClusterState state, Ring goal) {
    return changed(state, RingCodec.parse(state.getRing()), goal, 0, 0);
  }

  /// Returns the state in which `source` gives all its tokens to `target` and is then removed. No
  /// ring change may be in progress.
  public ClusterState merged(ClusterState state, ShardId source, ShardId target) {
    Ring ring = RingCodec.parse(state.getRing());
    Set<Long> vnodes =
        IntStream.range(0, ring.size())
            .filter(i -> ring.shard(i).equals(source))
            .mapToObj(ring::token)
            .collect(Collectors.toSet());
    return changed(state, ring, ring.withMoved(vnodes, target, ring.epoch()), source.value(), 0);
  }

  private static HalcyonException invalid(String why) {
    return new HalcyonException(new Failure.Invalid(why));
  }

  /// Returns the shard whose split adds a shard: one of the largest unpinned ones. Empty if tokens
  /// must move instead, which can wait for a replica move or for the end of a pause.
  private Optional<ShardId> shardToSplit(ClusterState state, Ring ring) {
    if (!request.getAddShard().getPreferSplit() || TokenMoves.paused(state)) {
      return Optional.empty();
    }
    Map<Integer, Integer> vnodes = ring.ofGroup(PlacementGroups.UNPINNED).counts();
    int most = Collections.max(vnodes.values());
    return vnodes.entrySet().stream()
        .filter(shard -> shard.getValue() == most)
        .map(shard -> new ShardId(shard.getKey()))
        .filter(shard -> ShardSplits.rejection(state, shard).isEmpty())
        .findFirst();
  }

  private ClusterState split(ClusterState state, ShardId parent) {
    ClusterState begun = ShardSplits.begin(state, parent);
    ShardId child = new ShardId(begun.getSplit().getChild());
    response =
        ChangeRingResponse.newBuilder()
            .setShard(child.value())
            .setVnodes(ShardSplits.ringAfter(begun).vnodesOf(child).size())
            .build();
    return begun;
  }

  private ClusterState added(ClusterState state, Ring ring) {
    ClusterState founded = withNewShard(state, PlacementGroups.UNPINNED);
    int id = founded.getLastShard();
    return changed(founded, ring, ring.withShard(new ShardId(id), 1), 0, id);
  }

  /// Returns the state with an empty shard that is not on the ring yet.
  public static ClusterState withNewShard(ClusterState state, int group) {
    Optional<String> full = ShardCapacity.refusal(state, group);
    if (full.isPresent()) {
      throw invalid("another shard does not fit: " + full.get());
    }
    int id = lastShard(state) + 1;
    ShardRecord.Builder shard = ShardRecord.newBuilder().setId(id).setFounded(true).setGroup(group);
    List<Long> hosts = Placement.ofNewShard(state, shard.build());
    if (hosts.size() < Placement.replicasOfNewShard(state, group)) {
      throw invalid(
          "another shard does not fit: only %d active nodes have memory for a replica; add nodes, or give them more memory"
              .formatted(hosts.size()));
    }
    if (hosts.isEmpty()) {
      throw invalid("no active node can have a replica");
    }
    hosts.forEach(
        host -> shard.addReplicas(ReplicaRecord.newBuilder().setNode(host).setGeneration(1)));
    return state.toBuilder().addShards(shard).setLastShard(id).build();
  }

  static int lastShard(ClusterState state) {
    return Math.max(
        state.getLastShard(),
        state.getShardsList().stream().mapToInt(ShardRecord::getId).max().orElse(0));
  }

  private ClusterState changed(ClusterState state, Ring ring, Ring goal, int leaving, int added) {
    requireSameGroups(state, goal);
    Ring now = ring.splitLike(goal);
    int vnodes = 0;
    for (int i = 0; i < now.size(); i++) {
      vnodes += now.shard(i).equals(goal.ownerOf(now.token(i))) ? 0 : 1;
    }
    if (vnodes == 0) {
      throw invalid("nothing would move");
    }
    response = ChangeRingResponse.newBuilder().setShard(added).setVnodes(vnodes).build();
    RingRecord before = RingCodec.toRecord(now);
    return state.toBuilder()
        .setRing(before)
        .setLastShard(lastShard(state))
        .setRingChange(
            RingChange.newBuilder()
                .setGoal(RingCodec.toRecord(goal))
                .setBefore(before)
                .setVnodes(vnodes)
                .setStartedMillis(nowMillis)
                .setBytesPerSecond(request.getBytesPerSecond())
                .setLeaving(leaving))
        .build();
  }

  private static void requireSameGroups(ClusterState state, Ring goal) {
    Map<Integer, Integer> groups =
        state.getShardsList().stream()
            .collect(Collectors.toMap(ShardRecord::getId, ShardRecord::getGroup));
    for (int i = 0; i < goal.size(); i++) {
      if (goal.group(i) != groups.getOrDefault(goal.shard(i).value(), PlacementGroups.UNPINNED)) {
        throw invalid(
            "the virtual node and shard " + goal.shard(i) + " are under different placement rules");
      }
    }
  }

  /// Reverses the ring change in progress: moved and moving tokens return, and an added shard is
  /// removed. An undo is never reversed, so that repeating the request is harmless.
  private ClusterState undone(ClusterState state) {
    if (!state.hasRingChange()) {
      throw invalid("no tokens are moving, so there is nothing to undo");
    }
    RingChange change = state.getRingChange();
    RingChange.Builder undo = RingChanges.isUndo(change) ? change.toBuilder() : reversed(state);
    if (request.getBytesPerSecond() != 0) {
      undo.setBytesPerSecond(request.getBytesPerSecond());
    }
    response = ChangeRingResponse.newBuilder().setVnodes(undo.getVnodes()).build();
    return state.toBuilder().setRingChange(undo.setDespitePause(true)).build();
  }

  private RingChange.Builder reversed(ClusterState state) {
    RingChange change = state.getRingChange();
    long meant = request.getUndo().getStartedMillis();
    if (meant != 0 && meant != change.getStartedMillis()) {
      throw invalid("that move has ended, and another has begun: " + RingChanges.describe(change));
    }
    Set<Integer> earlier = new HashSet<>(change.getBefore().getShardsList());
    int added =
        change.getGoal().getShardsList().stream()
            .filter(shard -> !earlier.contains(shard))
            .findAny()
            .orElse(0);
    Ring now = RingCodec.parse(state.getRing());
    Ring goal = RingCodec.parse(change.getBefore());
    int vnodes = 0;
    for (int i = 0; i < now.size(); i++) {
      vnodes += now.shard(i).equals(goal.ownerOf(now.token(i))) ? 0 : 1;
    }
    return change.toBuilder()
        .setGoal(change.getBefore())
        .setBefore(change.getGoal())
        .setVnodes(vnodes)
        .setBytes(0)
        .setStartedMillis(nowMillis)
        .setLeaving(added)
        .setUndoing(true);
  }

  /// Returns the state with rebalancing paused, resumed or throttled as an operator requests.
  public static ClusterState rebalance(ClusterState state, SetRebalanceRequest request) {
    ClusterState.Builder after = state.toBuilder();
    if (request.hasPaused() && request.getPaused()) {
      after.putSettings(ClusterSettings.REBALANCE, ClusterSettings.PAUSED);
      if (state.hasRingChange()) {
        after.getRingChangeBuilder().clearDespitePause();
      }
    } else if (request.hasPaused()) {
      after.removeSettings(ClusterSettings.REBALANCE);
    }
    if (request.hasBytesPerSecond()) {
      if (!state.hasRingChange()) {
        throw invalid("no tokens are moving");
      }
      after.getRingChangeBuilder().setBytesPerSecond(request.getBytesPerSecond());
    }
    return after.build();
  }
}
