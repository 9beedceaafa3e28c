package io.halcyon.node.placement;

import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Assigns the data shards of one placement group evenly to its {@link Copysets}, and moves each
/// shard's replicas into its own.
///
/// The assignment is stored, because a shard changes its copyset one replica at a time. Derived
/// from the replicas, it would send a shard back from halfway.
final class CopysetPlan {
  private static final int UNEVEN = 2;

  private final Layout layout;
  private final Headroom headroom;
  private final Copysets copysets;
  private final Map<List<Long>, List<ShardRecord>> assigned = new HashMap<>();
  private final Map<Long, List<Integer>> awaited = new HashMap<>();
  private final List<ShardRecord> scattered = new ArrayList<>();
  private final List<ShardRecord> homeless = new ArrayList<>();

  /// @param shards the group's data shards
  CopysetPlan(Layout layout, Headroom headroom, Copysets copysets, List<ShardRecord> shards) {
    this.layout = layout;
    this.headroom = headroom;
    this.copysets = copysets;
    for (ShardRecord shard : shards) {
      List<Long> home = shard.getCopysetList();
      if (!copysets.contains(home)) {
        homeless.add(shard);
        continue;
      }
      assigned(home).add(shard);
      List<Long> arrivals = arrivals(shard, home);
      if (!hasRoom(shard, arrivals)) {
        homeless.add(shard);
      } else if (!arrivals.isEmpty()) {
        scattered.add(shard);
        arrivals.forEach(
            node -> awaited.computeIfAbsent(node, _ -> new ArrayList<>()).add(shard.getId()));
      }
    }
  }

  private List<ShardRecord> assigned(List<Long> copyset) {
    return assigned.computeIfAbsent(copyset, _ -> new ArrayList<>());
  }

  /// Returns the replicas that must move for a shard to lie in a copyset. Those on spares may stay.
  private List<Long> strays(ShardRecord shard, List<Long> copyset) {
    List<Long> hosts = Layout.hosts(shard);
    hosts.removeIf(node -> copyset.contains(node) || copysets.isSpare(node));
    return hosts;
  }

  /// Returns the nodes that may have to receive a replica for a shard to lie in a copyset.
  private List<Long> arrivals(ShardRecord shard, List<Long> copyset) {
    return strays(shard, copyset).isEmpty() ? List.of() : missing(shard, copyset);
  }

  private static List<Long> missing(ShardRecord shard, List<Long> copyset) {
    List<Long> nodes = new ArrayList<>(copyset);
    nodes.removeAll(Layout.hosts(shard));
    return nodes;
  }

  private boolean hasRoom(ShardRecord shard, List<Long> nodes) {
    return nodes.stream()
        .allMatch(node ->
            headroom.fitsEasily(node, shard.getId(), awaited.getOrDefault(node, List.of())));
  }

  private boolean accepts(List<Long> copyset, ShardRecord shard) {
    List<Long> missing = missing(shard, copyset);
    return hasRoom(shard, missing) && layout.targets().containsAll(missing);
  }

  /// Returns a shard's record with another copyset; empty if the assignment is good.
  Optional<ShardRecord> reassigned() {
    return homeless.stream().flatMap(shard -> housed(shard).stream()).findFirst().or(this::evened);
  }

  /// A shard leaves a copyset without room only for one that has some.
  private Optional<ShardRecord> housed(ShardRecord shard) {
    boolean hasHome = copysets.contains(shard.getCopysetList());
    return copysets.all().stream()
        .filter(copyset -> !hasHome || accepts(copyset, shard))
        .min(
            Comparator.comparing((List<Long> copyset) -> !accepts(copyset, shard))
                .thenComparingInt(copyset -> missing(shard, copyset).size())
                .thenComparingInt(copyset -> assigned(copyset).size()))
        .map(copyset -> in(copyset, shard));
  }

  /// Gives the emptiest copyset a shard of the fullest ones: that which costs the fewest moves.
  private Optional<ShardRecord> evened() {
    Comparator<List<Long>> bySize = Comparator.comparingInt(copyset -> assigned(copyset).size());
    List<List<Long>> emptiestFirst = copysets.all().stream().sorted(bySize).toList();
    for (List<Long> to : emptiestFirst) {
      Optional<ShardRecord> best = Optional.empty();
      int fullest = assigned(to).size() + UNEVEN;
      for (List<Long> from : emptiestFirst.reversed()) {
        if (assigned(from).size() < fullest) {
          break;
        }
        best =
            Stream.concat(
                    best.stream(), assigned(from).stream().filter(shard -> accepts(to, shard)))
                .min(
                    Comparator.comparingInt(shard ->
                        missing(shard, to).size() - missing(shard, shard.getCopysetList()).size()));
        fullest = best.isPresent() ? assigned(from).size() : fullest;
      }
      if (best.isPresent()) {
        return best.map(shard -> in(to, shard));
      }
    }
    return Optional.empty();
  }

  private static ShardRecord in(List<Long> copyset, ShardRecord shard) {
    return shard.toBuilder().clearCopyset().addAllCopyset(copyset).build();
  }

  /// Returns the moves that bring shards closer to their copysets.
  Stream<Move> moves(MoveSlots slots) {
    return scattered.stream()
        .filter(layout::isFullyAvailable)
        .flatMap(shard ->
            missing(shard, shard.getCopysetList()).stream()
                .filter(to -> slots.admits(to) && layout.targets().contains(to))
                .flatMap(to ->
                    strays(shard, shard.getCopysetList()).reversed().stream()
                        .map(from -> new Move(shard, to, from))))
        .filter(layout::keepsSpread);
  }
}
