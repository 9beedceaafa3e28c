package io.halcyon.node.repair;

import io.halcyon.core.id.NodeId;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.raftstorage.engine.maintenance.StoreHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// Compares the hashes of a shard's replicas at one log index. Pure.
final class HashComparison {
  private HashComparison() {}

  /// @param hashes the hashes, by node
  /// @param missing for each other replica, why it was not hashed
  static CompareReplicasResponse of(
      long index, SortedMap<NodeId, StoreHash> hashes, SortedMap<NodeId, String> missing) {
    CompareReplicasResponse.Builder response = CompareReplicasResponse.newBuilder().setIndex(index);
    Map<Set<StoreHash.Part>, List<NodeId>> groups = new LinkedHashMap<>();
    hashes.forEach((node, hash) -> {
      Set<StoreHash.Part> parts = Set.copyOf(hash.comparableWith(hashes.values()));
      groups.computeIfAbsent(parts, _ -> new ArrayList<>()).add(node);
      long records = parts.stream().mapToLong(StoreHash.Part::records).sum();
      response.addNodes(node.value()).setRecords(Math.max(response.getRecords(), records));
    });
    List<String> details = new ArrayList<>();
    if (groups.size() > 1) {
      details.add(difference(index, groups));
    }
    missing.forEach((node, why) -> details.add(node + " was not hashed: " + why));
    CompareReplicasResponse.Result agreeing =
        missing.isEmpty()
            ? CompareReplicasResponse.Result.EQUAL
            : CompareReplicasResponse.Result.INCOMPLETE;
    return response
        .setResult(groups.size() > 1 ? CompareReplicasResponse.Result.DIFFERENT : agreeing)
        .setDetail(String.join("; ", details))
        .build();
  }

  /// Describes a difference, naming the smallest group of equal replicas first.
  private static String difference(long index, Map<Set<StoreHash.Part>, List<NodeId>> groups) {
    String families =
        groups.keySet().stream()
            .flatMap(Set::stream)
            .filter(part -> !groups.keySet().stream().allMatch(parts -> parts.contains(part)))
            .map(StoreHash.Part::family)
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    String sides =
        groups.values().stream()
            .sorted(Comparator.comparingInt(List::size))
            .map(nodes -> nodes.stream().map(NodeId::toString).collect(Collectors.joining(",")))
            .collect(Collectors.joining(" vs "));
    return "%s at log index %d, in %s".formatted(sides, index, families);
  }
}
