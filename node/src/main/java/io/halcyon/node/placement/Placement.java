package io.halcyon.node.placement;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.version.FirstVersion;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import io.halcyon.rpc.version.ClusterVersions;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Decides which replica moves next. In order of priority, it removes surplus replicas, empties
/// nodes that are dead, decommissioning or lack a rule's labels, adds missing replicas, fills
/// leader zones, improves the spread over zones, and balances replica counts. A replica only ever
/// moves to a node that its rule allows.
///
/// Pure: every system leader makes the same decision for the same state.
public final class Placement {
  /// Nodes whose loads differ by less count as balanced; a move would only reverse the imbalance.
  private static final int UNEVEN = Layout.DATA_LOAD + 1;

  private final ClusterState state;
  private final Layout layout;

  private Placement(ClusterState state, Set<Long> lost) {
    this.state = state;
    this.layout = new Layout(state, lost);
  }

  /// Returns the state with one more move, or the same state if none is needed.
  ///
  /// @param lost the nodes that are considered dead
  /// @param balance whether replicas also move for balance
  public static ClusterState next(ClusterState state, Set<Long> lost, boolean balance) {
    Placement placement = new Placement(state, lost);
    Optional<Move> move =
        placement
            .surplus()
            .or(placement::repair)
            .or(placement::missing)
            .or(placement::intoLeaderZone);
    boolean paused =
        state.getSettingsOrDefault(ClusterSettings.REBALANCE, "").equals(ClusterSettings.PAUSED);
    if (move.isEmpty() && balance && !paused) {
      move = placement.spread().or(placement::even);
      if (move.isEmpty()) {
        return LeaderPreference.evened(state, placement.layout);
      }
    }
    return move.map(placement::begun).orElse(state);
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

  /// Returns why a node cannot be decommissioned: too few other nodes can take its replicas. Empty
  /// if it can.
  public static Optional<String> refusal(ClusterState state, long node) {
    return refusal(state, Set.of(node));
  }

  /// Returns why several nodes cannot be decommissioned together; empty if they can.
  public static Optional<String> refusal(ClusterState state, Set<Long> nodes) {
    Layout without = new Layout(state, nodes);
    Map<Integer, Integer> replicasByGroup = new TreeMap<>();
    state.getShardsList().stream()
        .filter(shard -> !Collections.disjoint(Layout.hosts(shard), nodes))
        .forEach(shard ->
            replicasByGroup.merge(shard.getGroup(), Layout.hosts(shard).size(), Math::max));
    for (Map.Entry<Integer, Integer> most : replicasByGroup.entrySet()) {
      PlacementRule rule = Placements.rule(state, most.getKey());
      int left = without.targets(most.getKey()).size();
      if (left < most.getValue() && !Placements.isDropped(rule)) {
        String labels =
            rule.getLabelsCount() == 0 ? "" : " with " + Placements.text(rule.getLabelsMap());
        return Optional.of(
            "its shards have %d replicas, and only %d other nodes%s are active and stay: add a node first"
                .formatted(most.getValue(), left, labels));
      }
    }
    return Optional.empty();
  }

  /// Returns the nodes for the replicas of a new unpinned shard, the preferred leader first; empty
  /// if no node is available.
  public static List<Long> ofNewShard(ClusterState state) {
    return ofNewShard(state, PlacementGroups.UNPINNED);
  }

  /// Returns the nodes for the replicas of a new shard of a placement group.
  public static List<Long> ofNewShard(ClusterState state, int group) {
    Placement placement = new Placement(state, Set.of());
    int targets = placement.layout.targets(group).size();
    int wanted =
        placement.replication(
            state.getShardsList().stream().mapToInt(ShardRecord::getReplicasCount).max().orElse(1));
    int count = Math.min(wanted, Placements.oddFloor(targets));
    List<Long> hosts = List.of();
    while (hosts.size() < count) {
      Optional<Long> next = placement.layout.place(group, hosts);
      if (next.isEmpty()) {
        break;
      }
      hosts = Layout.with(hosts, next.get());
    }
    return hosts.stream()
        .sorted(
            Comparator.comparing((Long host) -> !placement.layout.prefersLeader(group, host))
                .thenComparingInt(placement.layout::leads))
        .toList();
  }

  private record Move(int shard, long to, long from) {}

  private ClusterState begun(Move move) {
    ClusterState.Builder after = state.toBuilder();
    for (int i = 0; i < state.getShardsCount(); i++) {
      ShardRecord shard = state.getShards(i);
      if (shard.getId() == move.shard()) {
        after.setShards(
            i,
            shard.toBuilder()
                .setMove(ReplicaMove.newBuilder().setTo(move.to()).setFrom(move.from())));
      }
    }
    return after.build();
  }

  /// Picks a surplus replica to remove. Replicas that are down go first, so a removal never costs a
  /// shard its quorum.
  private Optional<Move> surplus() {
    if (ClusterVersions.of(state) < FirstVersion.PLACEMENT) {
      return Optional.empty();
    }
    for (ShardRecord shard : layout.changeable()) {
      if (shard.getReplicasCount() > replication(shard.getReplicasCount())) {
        List<Long> hosts = Layout.hosts(shard);
        long from =
            Collections.max(
                hosts,
                Comparator.comparing((Long host) -> !layout.isUp(host))
                    .thenComparing(host -> mustLeave(shard, host))
                    .thenComparingLong(
                        host -> layout.score(shard.getGroup(), Layout.without(hosts, host)))
                    .thenComparing(host -> !layout.targets().contains(host))
                    .thenComparing(host -> host != Layout.leader(shard))
                    .thenComparingInt(layout::load));
        return Optional.of(new Move(shard.getId(), 0, from));
      }
    }
    return Optional.empty();
  }

  private boolean mustLeave(ShardRecord shard, long host) {
    return layout.leaving(host) || !layout.allows(shard.getGroup(), host);
  }

  private Optional<Move> repair() {
    for (ShardRecord shard : layout.changeable()) {
      List<Long> hosts = Layout.hosts(shard);
      for (long host : hosts) {
        if (mustLeave(shard, host)) {
          Optional<Move> away =
              layout
                  .place(shard.getGroup(), Layout.without(hosts, host))
                  .filter(Predicate.not(hosts::contains))
                  .map(to -> new Move(shard.getId(), to, host));
          if (away.isPresent()) {
            return away;
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Move> missing() {
    for (ShardRecord shard : layout.changeable()) {
      List<Long> hosts = Layout.hosts(shard);
      int wanted = replication(hosts.size());
      int possible = Math.min(wanted, Placements.oddFloor(layout.targets(shard.getGroup()).size()));
      if (hosts.size() < possible) {
        Optional<Long> to = layout.place(shard.getGroup(), hosts);
        if (to.isPresent()) {
          return Optional.of(new Move(shard.getId(), to.get(), 0));
        }
      }
    }
    return Optional.empty();
  }

  private int replication(int present) {
    String set = state.getSettingsOrDefault(ClusterSettings.REPLICATION, "");
    return set.isEmpty() ? present : Integer.parseInt(set);
  }

  private Optional<Move> intoLeaderZone() {
    return layout.fullyAvailable().stream()
        .filter(shard -> shard.getGroup() != PlacementGroups.UNPINNED)
        .filter(shard -> !layout.hasLeaderZone(shard.getGroup(), Layout.hosts(shard)))
        .flatMap(shard ->
            improvement(shard)
                .filter(move -> layout.prefersLeader(shard.getGroup(), move.to()))
                .stream())
        .findFirst();
  }

  /// Picks a move that improves the spread, such as from a shared zone to an unused one.
  private Optional<Move> spread() {
    return layout.poorlySpread().stream().flatMap(shard -> improvement(shard).stream()).findFirst();
  }

  /// Returns the move that raises a shard's score most.
  private Optional<Move> improvement(ShardRecord shard) {
    int group = shard.getGroup();
    List<Long> hosts = Layout.hosts(shard);
    long best = layout.score(group, hosts);
    Optional<Move> move = Optional.empty();
    for (long host : hosts) {
      List<Long> others = Layout.without(hosts, host);
      long to = layout.place(group, others).orElse(host);
      long score = layout.score(group, Layout.with(others, to));
      if (score > best) {
        best = score;
        move = Optional.of(new Move(shard.getId(), to, host));
      }
    }
    return move;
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
        Optional<Move> move = layout.mayMove(from, to) ? movable(from, to) : Optional.empty();
        if (move.isPresent()) {
          return move;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Move> movable(long from, long to) {
    return layout.fullyAvailableOn(from).stream()
        .filter(shard -> {
          List<Long> hosts = Layout.hosts(shard);
          List<Long> after = Layout.with(Layout.without(hosts, from), to);
          return !hosts.contains(to)
              && layout.allows(shard.getGroup(), to)
              && layout.score(shard.getGroup(), after) >= layout.score(shard.getGroup(), hosts);
        })
        .min(
            Comparator.<ShardRecord>comparingInt(shard -> disturbance(shard, from, to))
                .thenComparingInt(ShardRecord::getId))
        .map(shard -> new Move(shard.getId(), to, from));
  }

  /// Ranks a move by its disruption. A shard pauses while its leader changes, so a leader moves
  /// only if that balances leaders, or if there is no follower to move.
  private int disturbance(ShardRecord shard, long from, long to) {
    if (Layout.leader(shard) != from) {
      return 0;
    }
    return LeaderPreference.betterLedBy(to, shard, layout) ? -1 : 1;
  }
}
