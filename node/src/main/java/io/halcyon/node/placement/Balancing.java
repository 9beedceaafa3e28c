package io.halcyon.node.placement;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Picks the moves that even out the nodes' use. None of them loses spread over zones, or leaves a
/// shard's placement rule. Not thread-safe.
final class Balancing {
  /// Nodes whose loads differ by less count as balanced; a move would only reverse the imbalance.
  private static final int UNEVEN = Layout.DATA_LOAD + 1;

  private final ClusterState state;
  private final Layout layout;
  private final Headroom headroom;
  private final MoveSlots slots;
  private final Map<Integer, Copysets> copysets = new HashMap<>();

  Balancing(ClusterState state, Layout layout, Headroom headroom, MoveSlots slots) {
    this.state = state;
    this.layout = layout;
    this.headroom = headroom;
    this.slots = slots;
  }

  /// Returns the moves off nodes whose disk or memory is nearly full.
  Stream<Move> relief() {
    return state.getNodesList().stream()
        .filter(node -> headroom.isOverfull(node.getId()))
        .flatMap(node -> relief(node.getId()));
  }

  private Stream<Move> relief(long from) {
    return layout.fullyAvailableOn(from).stream()
        .sorted(Comparator.comparingLong(shard -> headroom.evictionRank(from, shard.getId())))
        .flatMap(shard ->
            new Destinations(layout, headroom)
                    .best(
                        shard,
                        Layout.without(Layout.hosts(shard), from),
                        to -> headroom.relieves(to, shard.getId()))
                    .map(to -> new Move(shard, to, from))
                    .stream())
        .filter(layout::keepsSpread);
  }

  /// Returns a shard's record with another copyset, or with a move that can begin.
  Optional<ShardRecord> next() {
    List<CopysetPlan> plans =
        state.getShardsList().stream()
            .map(ShardRecord::getGroup)
            .distinct()
            .filter(group -> !copysets(group).all().isEmpty())
            .map(group -> new CopysetPlan(layout, headroom, copysets(group), dataShards(group)))
            .toList();
    return plans.stream()
        .flatMap(plan -> plan.reassigned().stream())
        .findFirst()
        .or(() -> move(plans).map(Move::begun));
  }

  private Optional<Move> move(List<CopysetPlan> plans) {
    return plans.stream()
        .flatMap(plan -> plan.moves(slots))
        .filter(slots::admits)
        .findFirst()
        .or(this::even);
  }

  private Copysets copysets(int group) {
    return copysets.computeIfAbsent(
        group, _ -> new Copysets(layout, group, Placements.replication(state), dataShards(group)));
  }

  private List<ShardRecord> dataShards(int group) {
    return Placements.shards(state, group).stream().filter(Layout::hasData).toList();
  }

  /// Picks a move from the node with the most replicas to the node with the fewest.
  private Optional<Move> even() {
    List<Long> byLoad =
        layout.targets().stream()
            .sorted(Comparator.<Long>comparingInt(layout::load).thenComparing(node -> node))
            .toList();
    for (long from : byLoad.reversed()) {
      for (long to : byLoad) {
        if (layout.load(from) - layout.load(to) < UNEVEN) {
          break;
        }
        Optional<Move> move =
            layout.mayMove(from, to) && slots.admits(to) ? movable(from, to) : Optional.empty();
        if (move.isPresent()) {
          return move;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Move> movable(long from, long to) {
    return layout.fullyAvailableOn(from).stream()
        .map(shard -> new Move(shard, to, from))
        .filter(move ->
            keepsCopyset(move)
                && !Layout.hosts(move.shard()).contains(to)
                && layout.allows(move.shard().getGroup(), to)
                && headroom.fitsEasily(to, move.shard().getId())
                && layout.keepsSpread(move))
        .min(
            Comparator.comparingInt(this::disturbance)
                .thenComparingInt(move -> move.shard().getId()))
        .filter(slots::admits);
  }

  /// Between copysets only whole shards move.
  private boolean keepsCopyset(Move move) {
    List<Long> own = move.shard().getCopysetList();
    return !Layout.hasData(move.shard())
        || copysets(move.shard().getGroup()).isSpare(move.to())
        || (own.contains(move.to()) && !own.contains(move.from()));
  }

  /// Ranks a move by its disruption. A shard pauses while its leader changes, so a leader moves
  /// only if that balances leaders, or if there is no follower to move.
  private int disturbance(Move move) {
    if (Layout.leader(move.shard()) != move.from()) {
      return 0;
    }
    return LeaderPreference.betterLedBy(move.to(), move.shard(), layout) ? -1 : 1;
  }
}
