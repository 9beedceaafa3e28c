package io.halcyon.sql.catalog;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/// What makes a table a partition. The parent does not list its partitions, so its descriptor does
/// not grow with them.
///
/// @param parent id of the partitioned table
/// @param inherited maps ids of the partition's indexes, constraints and triggers to the parent's
public record Partition(int parent, PartitionBound bound, Map<Integer, Integer> inherited) {
  public Partition {
    inherited = Collections.unmodifiableMap(new TreeMap<>(inherited));
  }

  /// Returns the id of the partition's counterpart of one of the parent's objects; 0 if it has
  /// none.
  public int counterpart(int ofParent) {
    for (Map.Entry<Integer, Integer> link : inherited.entrySet()) {
      if (link.getValue() == ofParent) {
        return link.getKey();
      }
    }
    return 0;
  }

  Partition inheriting(int own, int ofParent) {
    Map<Integer, Integer> links = new HashMap<>(inherited);
    links.put(own, ofParent);
    return new Partition(parent, bound, links);
  }

  Partition retaining(Set<Integer> own) {
    Map<Integer, Integer> links = new HashMap<>(inherited);
    return links.keySet().retainAll(own) ? new Partition(parent, bound, links) : this;
  }

  public Partition renumbered(IntUnaryOperator ids) {
    Map<Integer, Integer> links = new HashMap<>();
    inherited.forEach((own, ofParent) -> links.put(ids.applyAsInt(own), ids.applyAsInt(ofParent)));
    return new Partition(ids.applyAsInt(parent), bound, links);
  }
}
