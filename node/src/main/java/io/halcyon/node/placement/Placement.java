package io.halcyon.node.placement;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import io.halcyon.rpc.state.ShardCapacity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Decides which replica moves next. In order of priority, it removes surplus replicas, empties
/// nodes that are dead, decommissioning or lack a rule's labels, adds missing replicas, fills
/// leader zones, relieves nodes that are nearly full, improves the spread over zones, and balances.
/// A replica only ever moves to a node that its rule allows and that has room for it.
///
/// Pure: every system leader makes the same decision for the same state and conditions.
public final class Placement {
  /// With this many live nodes, three replicas of the system shard tolerate more than five.
  private static final int FEW_NODES = 3;

  /// What placement depends on beside the cluster state.
  ///
  /// @param lost the nodes that are considered dead
  /// @param movesMax the concurrent moves of each node
  /// @param balance whether replicas also move for balance
  public record Conditions(Set<Long> lost, Disks disks, int movesMax, boolean balance) {}

  private final ClusterState state;
  private final Layout layout;
  private final Headroom headroom;
  private final Destinations destinations;

  private Placement(ClusterState state, Set<Long> lost, Disks disks) {
    this.state = state;
    this.layout = new Layout(state, lost);
    this.headroom = new Headroom(state, disks);
    this.destinations = new Destinations(layout, headroom);
  }

  /// Returns the state with one more move, copyset or preferred leader changed; the same state if
  /// nothing is needed or can begin.
  public static ClusterState next(ClusterState state, Conditions conditions) {
    return new Placement(state, conditions.lost(), conditions.disks()).next(conditions);
  }

  private ClusterState next(Conditions conditions) {
    MoveSlots slots = new MoveSlots(state, layout, conditions.movesMax());
    Balancing balancing = new Balancing(state, layout, headroom, slots);
    boolean balances =
        conditions.balance()
            && !state
                .getSettingsOrDefault(ClusterSettings.REBALANCE, "")
                .equals(ClusterSettings.PAUSED);
    Optional<Move> move =
        Stream.<Supplier<Stream<Move>>>of(
                this::surplus,
                this::repairs,
                this::missing,
                this::intoLeaderZone,
                balancing::relief,
                balances ? this::spread : Stream::empty)
            .flatMap(Supplier::get)
            .filter(slots::admits)
            .findFirst();
    // Each stage waits for the one before, whose moves change what it should do.
    if (move.isEmpty() && balances && !slots.hasRefused()) {
      return balancing
          .next()
          .map(this::with)
          .orElseGet(() -> slots.hasRefused() ? state : LeaderPreference.evened(state, layout));
    }
    return move.map(Move::begun).map(this::with).orElse(state);
  }

  /// Returns how long the target node of a move may be down before the move is abandoned with
  /// everything copied so far. That is long enough for a restart, unless the shard is
  /// under-replicated.
  static Duration targetDownTimeout(ClusterState state, ShardRecord shard) {
    Layout layout = Layout.ofNodes(state);
    boolean whole =
        shard.getMove().getFrom() != 0 && Layout.replicas(shard).stream().allMatch(layout::isUp);
    return whole ? Duration.ofMinutes(3) : Duration.ofSeconds(20);
  }

  /// Returns why a node cannot be decommissioned: the other nodes are too few or too small for its
  /// replicas. Empty if it can.
  public static Optional<String> refusal(ClusterState state, long node) {
    return refusal(state, Set.of(node));
  }

  /// Returns why several nodes cannot be decommissioned together; empty if they can.
  public static Optional<String> refusal(ClusterState state, Set<Long> nodes) {
    ClusterState.Builder after = state.toBuilder();
    after.getNodesBuilderList().stream()
        .filter(node -> nodes.contains(node.getId()))
        .forEach(node -> node.setDecommissioning(true));
    Placement without = new Placement(after.build(), Set.of(), Disks.UNLIMITED);
    Map<Integer, Integer> replicasByGroup = new TreeMap<>();
    for (ShardRecord shard : state.getShardsList()) {
      List<Long> hosts = Layout.hosts(shard);
      if (!Collections.disjoint(hosts, nodes)) {
        // The system shard can shrink to the replication factor.
        int needed = Layout.hasData(shard) ? hosts.size() : replication(state, hosts.size());
        replicasByGroup.merge(shard.getGroup(), Math.min(hosts.size(), needed), Math::max);
      }
    }
    for (Map.Entry<Integer, Integer> most : replicasByGroup.entrySet()) {
      PlacementRule rule = Placements.rule(state, most.getKey());
      int left = without.layout.targets(most.getKey()).size();
      if (left < most.getValue() && !Placements.isDropped(rule)) {
        String labels =
            rule.getLabelsCount() == 0 ? "" : " with " + Placements.text(rule.getLabelsMap());
        return Optional.of(
            "its shards have %d replicas, and only %d other nodes%s are active and stay: add a node first"
                .formatted(most.getValue(), left, labels));
      }
    }
    return ShardCapacity.refusal(state, without.state).map(why -> "afterwards " + why);
  }

  /// Returns how many replicas a new shard of a placement group gets on the available nodes.
  public static int replicasOfNewShard(ClusterState state, int group) {
    int most =
        state.getShardsList().stream().mapToInt(ShardRecord::getReplicasCount).max().orElse(1);
    return Math.min(
        replication(state, most), Placements.oddFloor(Layout.ofNodes(state).targets(group).size()));
  }

  /// Returns the nodes for the replicas of a new shard, the preferred leader first. They are fewer
  /// than {@link #replicasOfNewShard} if the others have no room.
  public static List<Long> ofNewShard(ClusterState state, ShardRecord shard) {
    Placement placement = new Placement(state, Set.of(), Disks.UNLIMITED);
    int group = shard.getGroup();
    List<Long> hosts = new ArrayList<>();
    for (int left = replicasOfNewShard(state, group); left > 0; left--) {
      placement.destinations.best(shard, hosts).ifPresent(hosts::add);
    }
    return hosts.stream()
        .sorted(
            Comparator.comparing((Long host) -> !placement.layout.prefersLeader(group, host))
                .thenComparingInt(placement.layout::leads))
        .toList();
  }

  private ClusterState with(ShardRecord changed) {
    int index = 0;
    while (state.getShards(index).getId() != changed.getId()) {
      index++;
    }
    return state.toBuilder().setShards(index, changed).build();
  }

  /// Returns the removals of surplus replicas. Replicas that are down go first, so a removal never
  /// costs a shard its quorum.
  private Stream<Move> surplus() {
    return layout.changeable().stream()
        .filter(shard -> shard.getReplicasCount() > replicasWanted(shard))
        .map(shard -> new Move(shard, 0, leastUseful(shard)));
  }

  private long leastUseful(ShardRecord shard) {
    List<Long> hosts = Layout.hosts(shard);
    return Collections.max(
        hosts,
        Comparator.comparing((Long host) -> !layout.isUp(host))
            .thenComparing(host -> mustLeave(shard, host))
            .thenComparingLong(host -> layout.score(shard.getGroup(), Layout.without(hosts, host)))
            .thenComparing(host -> !layout.targets().contains(host))
            .thenComparing(host -> host != Layout.leader(shard))
            .thenComparingInt(layout::load));
  }

  private boolean mustLeave(ShardRecord shard, long host) {
    return layout.leaving(host) || !layout.allows(shard.getGroup(), host);
  }

  private Stream<Move> repairs() {
    return layout.changeable().stream()
        .flatMap(shard ->
            Layout.hosts(shard).stream()
                .filter(host -> mustLeave(shard, host))
                .flatMap(host -> replacement(shard, host).stream()));
  }

  private Optional<Move> replacement(ShardRecord shard, long host) {
    return destinations
        .best(shard, Layout.without(Layout.hosts(shard), host))
        .map(to -> new Move(shard, to, host));
  }

  private Stream<Move> missing() {
    return layout.changeable().stream()
        .filter(shard ->
            shard.getReplicasCount()
                < Math.min(
                    replicasWanted(shard),
                    Placements.oddFloor(layout.targets(shard.getGroup()).size())))
        .flatMap(shard ->
            destinations
                .best(shard, Layout.hosts(shard))
                .map(to -> new Move(shard, to, 0))
                .stream());
  }

  private int replicasWanted(ShardRecord shard) {
    int replication = replication(state, shard.getReplicasCount());
    if (Layout.hasData(shard)) {
      return replication;
    }
    List<Long> members = layout.members(shard.getGroup());
    return members.stream().filter(node -> !layout.leaving(node)).count() <= FEW_NODES
        ? replication
        : Placements.systemReplicas(replication, members.size());
  }

  private static int replication(ClusterState state, int present) {
    return state.containsSettings(ClusterSettings.REPLICATION)
        ? Placements.replication(state)
        : present;
  }

  private Stream<Move> intoLeaderZone() {
    return layout.fullyAvailable().stream()
        .filter(shard -> !layout.hasLeaderZone(shard.getGroup(), Layout.hosts(shard)))
        .flatMap(shard ->
            improvement(shard)
                .filter(move -> layout.prefersLeader(shard.getGroup(), move.to()))
                .stream());
  }

  /// Returns the moves that improve the spread, such as from a shared zone to an unused one.
  private Stream<Move> spread() {
    return layout.poorlySpread().stream().flatMap(shard -> improvement(shard).stream());
  }

  /// Returns the move that raises a shard's score most.
  private Optional<Move> improvement(ShardRecord shard) {
    List<Long> hosts = Layout.hosts(shard);
    return hosts.stream()
        .flatMap(host -> replacement(shard, host).stream())
        .filter(move -> layout.scoreAfter(move) > layout.score(shard.getGroup(), hosts))
        .max(
            Comparator.comparingLong(layout::scoreAfter)
                .thenComparing(move -> !shard.getCopysetList().contains(move.from()))
                .thenComparingInt(move -> layout.load(move.from())));
  }
}
