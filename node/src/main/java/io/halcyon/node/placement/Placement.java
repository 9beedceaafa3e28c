package io.halcyon.node.placement;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ShardRecord;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Decides which replica moves next: away from nodes that are lost or leave, then where a shard has
/// too few, then for better spread over zones, then for even load.
///
/// Pure: the same state gives the same answer, whoever leads.
public final class Placement {
  /// Nodes that differ by fewer replicas are even enough: a move back and forth would not help.
  private static final int UNEVEN = 2;

  private final ClusterState state;
  private final Layout layout;

  private Placement(ClusterState state, Set<Long> lost) {
    this.state = state;
    this.layout = new Layout(state, lost);
  }

  /// Returns the state with one more move, or the same state if none is needed.
  ///
  /// @param lost nodes that are taken for lost
  /// @param balance whether replicas move for balance, too
  public static ClusterState next(ClusterState state, Set<Long> lost, boolean balance) {
    Placement placement = new Placement(state, lost);
    Optional<Move> move = placement.repair();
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

  /// Returns for how long the node that gains a replica of a shard may be down before the move is
  /// given up, and with it all that has been copied: long enough for a restart, unless the shard
  /// lacks a replica meanwhile.
  static Duration patience(ClusterState state, ShardRecord shard) {
    Layout layout = Layout.ofNodes(state);
    boolean whole =
        shard.getMove().getFrom() != 0 && Layout.replicas(shard).stream().allMatch(layout::isUp);
    return whole ? Duration.ofMinutes(3) : Duration.ofSeconds(20);
  }

  /// Returns why a node cannot be decommissioned: who else could take its replicas; empty if it
  /// can.
  public static Optional<String> refusal(ClusterState state, long node) {
    return refusal(state, Set.of(node));
  }

  /// The same of several nodes together.
  public static Optional<String> refusal(ClusterState state, Set<Long> nodes) {
    Layout without = new Layout(state, nodes);
    int most =
        state.getShardsList().stream()
            .filter(shard -> !Collections.disjoint(Layout.hosts(shard), nodes))
            .mapToInt(shard -> Layout.hosts(shard).size())
            .max()
            .orElse(0);
    int left = without.targets().size();
    return left >= most
        ? Optional.empty()
        : Optional.of(
            "its shards have "
                + most
                + " replicas, and only "
                + left
                + " other nodes are active and stay: add a node first");
  }

  /// Returns where to place the replicas of a new shard, the preferred leader first; none if no
  /// node is there for them.
  public static List<Long> ofNewShard(ClusterState state) {
    Placement placement = new Placement(state, Set.of());
    int targets = placement.layout.targets().size();
    int wanted =
        placement.replication(
            state.getShardsList().stream().mapToInt(ShardRecord::getReplicasCount).max().orElse(1));
    int count = Math.min(wanted, targets % 2 == 0 ? Math.max(1, targets - 1) : targets);
    List<Long> hosts = List.of();
    while (hosts.size() < count) {
      Optional<Long> next = placement.layout.place(hosts);
      if (next.isEmpty()) {
        break;
      }
      hosts = Layout.with(hosts, next.get());
    }
    return hosts.stream().sorted(Comparator.comparingInt(placement.layout::leads)).toList();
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

  private Optional<Move> repair() {
    for (ShardRecord shard : layout.changeable()) {
      List<Long> hosts = Layout.hosts(shard);
      for (long host : hosts) {
        if (layout.leaving(host)) {
          Optional<Move> away =
              layout
                  .place(Layout.without(hosts, host))
                  .filter(Predicate.not(hosts::contains))
                  .map(to -> new Move(shard.getId(), to, host));
          if (away.isPresent()) {
            return away;
          }
        }
      }
    }
    return missing();
  }

  private Optional<Move> missing() {
    int targets = layout.targets().size();
    for (ShardRecord shard : layout.changeable()) {
      List<Long> hosts = Layout.hosts(shard);
      int wanted = replication(hosts.size());
      // An even number would need as many for a majority as the next odd one.
      int possible = Math.min(wanted, targets % 2 == 0 ? targets - 1 : targets);
      if (hosts.size() < possible) {
        Optional<Long> to = layout.place(hosts);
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

  /// A replica that shares a zone with another moves to a zone that has none.
  private Optional<Move> spread() {
    for (ShardRecord shard : layout.poorlySpread()) {
      List<Long> hosts = Layout.hosts(shard);
      long now = layout.spread(hosts);

      for (long host : hosts) {
        List<Long> others = Layout.without(hosts, host);
        Optional<Long> better =
            layout
                .place(others)
                .filter(Predicate.not(hosts::contains))
                .filter(to -> layout.spread(Layout.with(others, to)) > now);
        if (better.isPresent()) {
          return better.map(to -> new Move(shard.getId(), to, host));
        }
      }
    }
    return Optional.empty();
  }

  /// A replica moves from the node that has most to the one that has least.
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
    return layout.wholeOn(from).stream()
        .filter(shard -> {
          List<Long> hosts = Layout.hosts(shard);
          List<Long> after = Layout.with(Layout.without(hosts, from), to);
          return !hosts.contains(to) && layout.spread(after) >= layout.spread(hosts);
        })
        .min(
            Comparator.<ShardRecord>comparingInt(shard -> disturbance(shard, from, to))
                .thenComparingInt(ShardRecord::getId))
        .map(shard -> new Move(shard.getId(), to, from));
  }

  /// A shard stands still while its leader changes: one moves along only if that evens leaders out,
  /// or if there is no follower to move.
  private int disturbance(ShardRecord shard, long from, long to) {
    if (Layout.leader(shard) != from) {
      return 0;
    }
    return LeaderPreference.betterLedBy(to, shard, layout) ? -1 : 1;
  }
}
