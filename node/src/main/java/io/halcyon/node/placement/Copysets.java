package io.halcyon.node.placement;

import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Divides the nodes of one placement group into disjoint *copysets*, each with as many nodes as a
/// shard has replicas. If every shard lies in one copyset, few pairs of nodes share a shard, so two
/// failures rarely cost a quorum (Cidon et al., Copysets, USENIX ATC 2013).
///
/// The copysets to which shards are assigned last until a node leaves. The other nodes form new
/// ones as they already share shards, or else by zone. Only a set with the best possible spread
/// over zones is a copyset. Nodes in none that has a shard are *spares*, which may hold any
/// replica.
final class Copysets {
  /// With fewer, too many pairs of nodes share a shard anyway to be worth the slower rebuilds.
  private static final int COUNT_MIN = 4;

  private final List<List<Long>> all = new ArrayList<>();
  private final Map<Long, List<Long>> byNode = new HashMap<>();
  private final Set<Long> inUse = new HashSet<>();

  /// @param shards the group's data shards
  Copysets(Layout layout, int group, int replication, List<ShardRecord> shards) {
    List<Long> members = layout.members(group);
    List<Long> free = new ArrayList<>(members);
    free.removeIf(layout::leaving);
    if (replication == 1 || free.size() < COUNT_MIN * replication) {
      return;
    }
    // Lost nodes count here. Else the loss of a zone would regroup all nodes, and so would its
    // return.
    long best = layout.scoreBound(members, replication);
    Set<Long> staying = Set.copyOf(free);
    Predicate<List<Long>> usable =
        nodes ->
            nodes.size() == replication
                && nodes.stream()
                    .allMatch(node -> staying.contains(node) && !byNode.containsKey(node))
                && layout.score(group, nodes) == best;
    adopt(shards.stream().map(ShardRecord::getCopysetList), usable);
    inUse.addAll(byNode.keySet());
    if (free.size() - inUse.size() >= replication) {
      adopt(shards.stream().map(shard -> Layout.hosts(shard).stream().sorted().toList()), usable);
    }
    free.removeAll(byNode.keySet());
    while (free.size() >= replication) {
      List<Long> next = bestSpread(layout, group, free, replication);
      if (layout.score(group, next) < best) {
        break;
      }
      add(next);
      free.removeAll(next);
    }
  }

  /// Adds the usable sets, the most frequent first.
  private void adopt(Stream<List<Long>> sets, Predicate<List<Long>> usable) {
    Map<List<Long>, Integer> uses = new LinkedHashMap<>();
    sets.forEach(nodes -> uses.merge(nodes, 1, Integer::sum));
    List<Map.Entry<List<Long>, Integer>> ranked = new ArrayList<>(uses.entrySet());
    ranked.sort(Map.Entry.comparingByValue(Comparator.reverseOrder()));
    for (Map.Entry<List<Long>, Integer> each : ranked) {
      if (usable.test(each.getKey())) {
        add(each.getKey());
      }
    }
  }

  /// Takes nodes from the zones that have most left, so that few spares remain.
  private static List<Long> bestSpread(Layout layout, int group, List<Long> free, int count) {
    Map<Integer, Integer> left = new HashMap<>();
    free.forEach(node -> left.merge(layout.domain(node), 1, Integer::sum));
    List<Long> chosen = new ArrayList<>();
    while (chosen.size() < count) {
      chosen.add(
          free.stream()
              .filter(node -> !chosen.contains(node))
              .max(
                  Comparator.<Long>comparingLong(
                          node -> layout.score(group, Layout.with(chosen, node)))
                      .thenComparingInt(node -> left.getOrDefault(layout.domain(node), 0))
                      .thenComparing(Comparator.reverseOrder()))
              .orElseThrow());
    }
    return chosen.stream().sorted().toList();
  }

  private void add(List<Long> copyset) {
    all.add(copyset);
    copyset.forEach(node -> byNode.put(node, copyset));
  }

  List<List<Long>> all() {
    return all;
  }

  boolean contains(List<Long> nodes) {
    return !nodes.isEmpty() && nodes.equals(byNode.get(nodes.getFirst()));
  }

  boolean isSpare(long node) {
    return !inUse.contains(node);
  }
}
