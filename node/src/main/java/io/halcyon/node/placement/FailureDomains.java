package io.halcyon.node.placement;

import io.halcyon.proto.v1.NodeRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Scores how well replicas are spread over regions, zones, racks and hosts. A wider locality
/// weighs more, and nodes that lack a label count as sharing it.
///
/// Nodes that differ only in labels that no other node has, usually the host, are interchangeable.
/// They get the same *domain* number, and scores are cached by domains. Not thread-safe.
final class FailureDomains {
  /// From the widest to the narrowest.
  private static final List<String> LOCALITIES = List.of("region", "zone", "rack", "host");

  private static final int UNLABELLED = 0;

  /// More than the pairs among the replicas of any shard.
  private static final int PAIRS_MAX = 64;

  /// The labels of each domain. A label that only one node has is empty.
  private final List<List<Optional<String>>> labels = new ArrayList<>();

  private final Map<Long, Integer> domains = new HashMap<>();
  private final Map<List<Integer>, Long> spreads = new HashMap<>();

  FailureDomains(List<NodeRecord> nodes) {
    Map<Map.Entry<String, String>, Integer> uses = new HashMap<>();
    nodes.forEach(node ->
        node.getLabelsMap()
            .forEach((key, value) -> uses.merge(Map.entry(key, value), 1, Integer::sum)));
    labels.add(Collections.nCopies(LOCALITIES.size(), Optional.of("")));
    for (NodeRecord node : nodes) {
      List<Optional<String>> shared = new ArrayList<>();
      for (String key : LOCALITIES) {
        String value = node.getLabelsOrDefault(key, "");
        boolean unique = !value.isEmpty() && uses.getOrDefault(Map.entry(key, value), 0) == 1;
        shared.add(unique ? Optional.empty() : Optional.of(value));
      }
      if (!labels.contains(shared)) {
        labels.add(shared);
      }
      domains.put(node.getId(), labels.indexOf(shared));
    }
  }

  /// Returns the domains of distinct nodes.
  List<Integer> of(Collection<Long> nodes) {
    List<Integer> found = new ArrayList<>(nodes.size());
    for (Long node : nodes) {
      found.add(domains.getOrDefault(node, UNLABELLED));
    }
    return found;
  }

  long spread(List<Integer> among) {
    Long known = spreads.get(among);
    if (known == null) {
      known = spreadBound(among, among.size());
      spreads.put(List.copyOf(among), known);
    }
    return known;
  }

  /// Returns an upper bound of the spread of any `replicas` of the given domains. At each level it
  /// counts the pairs of replicas that differ, so five replicas in three zones score best as 2-2-1.
  long spreadBound(List<Integer> among, int replicas) {
    long sum = 0;
    for (int level = 0; level < LOCALITIES.size(); level++) {
      // The n-th replica with a label shares it with n - 1 earlier ones.
      Map<String, Integer> seen = new HashMap<>();
      List<Integer> sharing = new ArrayList<>();
      for (int domain : among) {
        Optional<String> label = labels.get(domain).get(level);
        sharing.add(label.isEmpty() ? 0 : seen.merge(label.get(), 1, Integer::sum) - 1);
      }
      int count = Math.min(replicas, among.size());
      int alike = sharing.stream().sorted().limit(count).mapToInt(Integer::intValue).sum();
      sum = sum * PAIRS_MAX + (long) count * (count - 1) / 2 - alike;
    }
    return sum;
  }

  /// Returns whether a replica in domain `from` exists and can move to `to` without loss of spread.
  boolean allowsMove(List<Integer> among, int from, int to) {
    int at = among.indexOf(from);
    if (at < 0) {
      return false;
    }
    List<Integer> after = new ArrayList<>(among);
    after.set(at, to);
    return spread(after) >= spread(among);
  }
}
