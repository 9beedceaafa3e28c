package io.halcyon.node.migration;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.version.ClusterVersions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The processes of a cluster that answered a node which waits for the migration.
///
/// @param state the newest cluster state that any of them has
/// @param upgraded the ids of the nodes that run this release, including the one that asked
/// @param old the names of the nodes and routers that run an earlier release
/// @param hlc the highest clock of the upgraded nodes
record Survey(ClusterState state, Set<Long> upgraded, List<String> old, long hlc) {
  Survey {
    upgraded = Set.copyOf(upgraded);
    old = old.stream().distinct().sorted().toList();
  }

  /// Returns why the migration cannot begin, and what to do; empty if it can.
  Optional<String> obstacle() {
    String waits =
        "the data has cluster version %d and waits to be migrated: "
            .formatted(ClusterVersions.of(state));
    if (!old.isEmpty()) {
      return Optional.of(
          waits
              + "an earlier release still runs on "
              + String.join(", ", old)
              + ". "
              + ClusterVersions.WAYS_FROM_OLD_VERSION);
    }
    String missing =
        state.getShardsList().stream()
            .filter(shard -> !hasQuorum(shard))
            .flatMap(shard -> shard.getReplicasList().stream())
            .map(ReplicaRecord::getNode)
            .filter(node -> !upgraded.contains(node))
            .distinct()
            .sorted()
            .map(node -> "n" + node)
            .collect(Collectors.joining(", "));
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            waits + "every shard needs a quorum. Start " + missing + " with this release");
  }

  private boolean hasQuorum(ShardRecord shard) {
    return shard.getReplicasList().stream()
            .filter(replica -> upgraded.contains(replica.getNode()))
            .count()
        > shard.getReplicasCount() / 2;
  }
}
