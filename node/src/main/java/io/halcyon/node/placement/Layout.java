package io.halcyon.node.placement;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The assignment of replicas to nodes once the moves in progress have finished. Not thread-safe.
public final class Layout {
  /// The replicas and leaders of one node.
  private static final class Assigned {
    int load;
    int leads;
    final List<ShardRecord> fullyAvailable = new ArrayList<>();
  }

  /// The weight of a data shard's replica. It exceeds the system shard's, so that a node with only
  /// that replica receives a half of a split.
  static final int DATA_LOAD = 2;

  /// Outweighs every difference in spread.
  private static final long LEADER_ZONE_SCORE = 1L << 32;

  private final ClusterState state;
  private final Set<Long> leaving;
  private final Map<Long, NodeRecord> nodes = new LinkedHashMap<>();
  private final Map<Long, Assigned> assigned = new HashMap<>();
  private final FailureDomains domains;
  private final List<Long> targets;
  private final Map<Integer, List<Long>> groupTargets = new HashMap<>();
  private final List<ShardRecord> settled = new ArrayList<>();
  private final List<ShardRecord> fullyAvailable = new ArrayList<>();
  private final List<ShardRecord> changeable = new ArrayList<>();
  // The failure domains of the {@link #fullyAvailable} shards; thousands of shards have few
  // distinct ones.
  private final Set<List<Integer>> fullyAvailableDomains = new HashSet<>();
  private final Map<List<Integer>, Boolean> allowedMoves = new HashMap<>();

  /// @param lost the nodes that are considered dead
  Layout(ClusterState state, Set<Long> lost) {
    this.state = state;
    this.leaving = new HashSet<>(lost);
    for (NodeRecord node : state.getNodesList()) {
      nodes.put(node.getId(), node);

      if (node.getDecommissioning()) {
        leaving.add(node.getId());
      }
    }
    this.domains = new FailureDomains(state.getNodesList());
    this.targets =
        nodes.values().stream()
            .filter(node -> isUp(node.getId()) && !node.getDraining())
            .map(NodeRecord::getId)
            .filter(Predicate.not(leaving::contains))
            .toList();
    state
        .getShardsList()
        .forEach(shard -> add(shard, SplitPlacement.isSplitting(state, shard.getId())));
  }

  private void add(ShardRecord shard, boolean splitting) {
    List<Long> hosts = hosts(shard);
    for (long host : hosts) {
      assigned(host).load += hasData(shard) ? DATA_LOAD : 1;
    }
    if (hasData(shard)) {
      assigned(leader(shard)).leads++;
    }
    if (shard.hasMove() || splitting) {
      return;
    }
    settled.add(shard);
    int up = replicasUp(shard);
    if (2 * up > hosts.size()) {
      changeable.add(shard);
    }
    if (up == hosts.size()) {
      fullyAvailable.add(shard);
      fullyAvailableDomains.add(domains.of(hosts));
      for (long host : hosts) {
        assigned(host).fullyAvailable.add(shard);
      }
    }
  }

  private Assigned assigned(long node) {
    return assigned.computeIfAbsent(node, _ -> new Assigned());
  }

  /// Returns a layout without shards, which is cheap and enough to tell which nodes are up.
  public static Layout ofNodes(ClusterState state) {
    return new Layout(state.toBuilder().clearShards().build(), Set.of());
  }

  /// Returns the nodes that have a replica of a shard, the preferred leader first.
  static List<Long> replicas(ShardRecord shard) {
    return shard.getReplicasList().stream().map(ReplicaRecord::getNode).toList();
  }

  /// Returns the nodes that will have a replica once the shard's move has finished.
  static List<Long> hosts(ShardRecord shard) {
    List<Long> hosts = new ArrayList<>(shard.getReplicasCount() + 1);
    for (int i = 0; i < shard.getReplicasCount(); i++) {
      hosts.add(shard.getReplicas(i).getNode());
    }
    if (shard.hasMove()) {
      long to = shard.getMove().getTo();
      if (to != 0 && !hosts.contains(to)) {
        hosts.add(to);
      }
      hosts.remove(shard.getMove().getFrom());
    }
    return hosts;
  }

  /// Returns the preferred leader once the shard's move has finished; 0 if there is none.
  static long leader(ShardRecord shard) {
    long first = shard.getReplicasCount() == 0 ? 0 : shard.getReplicas(0).getNode();
    if (!shard.hasMove() || shard.getMove().getFrom() != first) {
      return first;
    }
    return shard.getMove().getTo() == 0 ? hosts(shard).getFirst() : shard.getMove().getTo();
  }

  /// Returns false for the system shard, which does not count for leader balance. Leading it is
  /// little work, and every node's liveness lease depends on it.
  static boolean hasData(ShardRecord shard) {
    return shard.getId() != ShardId.SYSTEM.value();
  }

  /// Returns the number of data shards for which a node is the preferred leader.
  int leads(long node) {
    return assigned(node).leads;
  }

  /// Returns the shards without a replica move or split in progress.
  List<ShardRecord> settled() {
    return settled;
  }

  /// Returns the {@link #settled} shards whose replicas are all on live nodes. Balancing takes no
  /// live replica from any other shard.
  List<ShardRecord> fullyAvailable() {
    return fullyAvailable;
  }

  /// Returns the {@link #fullyAvailable} shards that have a replica on a node.
  List<ShardRecord> fullyAvailableOn(long node) {
    return assigned(node).fullyAvailable;
  }

  boolean isFullyAvailable(ShardRecord shard) {
    return !shard.hasMove()
        && !SplitPlacement.isSplitting(state, shard.getId())
        && replicasUp(shard) == shard.getReplicasCount();
  }

  /// Returns whether a quorum of the shard's replicas is up, so that its membership can change.
  boolean hasMajority(ShardRecord shard) {
    return 2 * replicasUp(shard) > shard.getReplicasCount();
  }

  private int replicasUp(ShardRecord shard) {
    int up = 0;
    for (ReplicaRecord replica : shard.getReplicasList()) {
      up += isUp(replica.getNode()) ? 1 : 0;
    }
    return up;
  }

  /// Returns the {@link #settled} shards that have a quorum.
  List<ShardRecord> changeable() {
    return changeable;
  }

  boolean isUp(long node) {
    NodeRecord record = nodes.get(node);
    return record != null && record.getLiveness() == NodeRecord.Liveness.ACTIVE;
  }

  boolean leaving(long node) {
    return leaving.contains(node);
  }

  /// Returns the nodes that a placement group allows and that are not decommissioned, up or not.
  List<Long> members(int group) {
    return Placements.members(state, Placements.rule(state, group)).stream()
        .filter(node -> !node.getNeverActive())
        .map(NodeRecord::getId)
        .toList();
  }

  /// Returns the nodes that may be given replicas.
  public List<Long> targets() {
    return targets;
  }

  /// Returns the nodes that may be given replicas of a placement group.
  List<Long> targets(int group) {
    return groupTargets.computeIfAbsent(
        group, _ -> targets.stream().filter(node -> allows(group, node)).toList());
  }

  /// Returns whether a node has the labels that a group requires.
  boolean allows(int group, long node) {
    return group == PlacementGroups.UNPINNED
        || Placements.allows(Placements.rule(state, group), record(node).getLabelsMap());
  }

  /// Returns whether a node is in a group's leader zone; true if the group has none.
  boolean prefersLeader(int group, long node) {
    return group == PlacementGroups.UNPINNED
        || Placements.prefersLeader(Placements.rule(state, group), record(node));
  }

  boolean hasLeaderZone(int group, Collection<Long> among) {
    return group == PlacementGroups.UNPINNED
        || among.stream().anyMatch(node -> prefersLeader(group, node));
  }

  private NodeRecord record(long node) {
    return nodes.getOrDefault(node, NodeRecord.getDefaultInstance());
  }

  /// Returns the weight of a node's replicas: {@link #DATA_LOAD} each, and 1 for the system shard.
  int load(long node) {
    return assigned(node).load;
  }

  static List<Long> with(Collection<Long> nodes, long added) {
    List<Long> all = new ArrayList<>(nodes);
    all.add(added);
    return all;
  }

  static List<Long> without(Collection<Long> nodes, long removed) {
    List<Long> rest = new ArrayList<>(nodes);
    rest.remove(Long.valueOf(removed));
    return rest;
  }

  /// Rates the nodes of a shard: first by having one in the leader zone, then by their spread over
  /// {@link FailureDomains}.
  long score(int group, Collection<Long> among) {
    return (hasLeaderZone(group, among) ? LEADER_ZONE_SCORE : 0)
        + domains.spread(domains.of(among));
  }

  /// Returns an upper bound of the {@link #score} of so many replicas among some nodes.
  long scoreBound(Collection<Long> among, int replicas) {
    return LEADER_ZONE_SCORE + domains.spreadBound(domains.of(among), replicas);
  }

  long scoreAfter(Move move) {
    return score(
        move.shard().getGroup(), with(without(hosts(move.shard()), move.from()), move.to()));
  }

  boolean keepsSpread(Move move) {
    return scoreAfter(move) >= score(move.shard().getGroup(), hosts(move.shard()));
  }

  /// Returns whether a shard's move restores its fault tolerance: it changes the number of
  /// replicas, a replica is down, or it improves the spread.
  boolean isRepair(ShardRecord moving) {
    ReplicaMove move = moving.getMove();
    List<Long> before = without(replicas(moving), move.getTo());
    return move.getFrom() == 0
        || move.getTo() == 0
        || !replicas(moving).stream().allMatch(this::isUp)
        || score(moving.getGroup(), hosts(moving)) > score(moving.getGroup(), before);
  }

  /// Returns a number that nodes share if they are alike for the spread.
  int domain(long node) {
    return domains.of(List.of(node)).getFirst();
  }

  /// Returns the {@link #fullyAvailable} shards whose spread may not be optimal.
  List<ShardRecord> poorlySpread() {
    List<Integer> up = domains.of(nodes.keySet().stream().filter(this::isUp).toList());
    Map<Integer, Long> bounds = new HashMap<>();
    Set<List<Integer>> poor = new HashSet<>(fullyAvailableDomains);
    poor.removeIf(among ->
        domains.spread(among)
            == bounds.computeIfAbsent(among.size(), size -> domains.spreadBound(up, size)));
    return poor.isEmpty()
        ? List.of()
        : fullyAvailable.stream().filter(shard -> poor.contains(domains.of(hosts(shard)))).toList();
  }

  /// Returns false if every move between two nodes would worsen a shard's spread.
  boolean mayMove(long from, long to) {
    return allowedMoves.computeIfAbsent(
        domains.of(List.of(from, to)),
        pair ->
            fullyAvailableDomains.stream()
                .anyMatch(among -> domains.allowsMove(among, pair.getFirst(), pair.getLast())));
  }
}
