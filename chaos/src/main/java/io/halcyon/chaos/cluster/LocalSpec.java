package io.halcyon.chaos.cluster;

import io.halcyon.chaos.agent.Defect;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// A cluster of processes on this machine.
///
/// @param backend how they are kept apart
/// @param shards data shards
/// @param directory where data and logs go; created if it is not there
/// @param launch runs the servers if they are processes
/// @param image runs the servers if they are containers
/// @param nodeFlags more settings for each node, as `--node.KEY=VALUE`
/// @param routerFlags more settings for each router
/// @param ownDisks whether each node has a disk of its own, which can be full
/// @param defects safeguards that the servers lack
public record LocalSpec(
    Backend backend,
    int nodes,
    int routers,
    int shards,
    Path directory,
    Launch launch,
    String image,
    List<String> nodeFlags,
    List<String> routerFlags,
    boolean ownDisks,
    Set<Defect> defects) {
  /// The name that the documents give the project's image.
  public static final String IMAGE = "halcyon";

  private static final int REPLICATION = 3;

  public LocalSpec {
    if (nodes < REPLICATION || routers < 1 || shards < 1) {
      throw new IllegalArgumentException(
          "a cluster needs 3 nodes, a router and a shard at least: "
              + nodes
              + ", "
              + routers
              + ", "
              + shards);
    }
    nodeFlags = List.copyOf(nodeFlags);
    routerFlags = List.copyOf(routerFlags);
    defects = Set.copyOf(defects);
  }

  public LocalSpec(
      Backend backend,
      int nodes,
      int routers,
      int shards,
      Path directory,
      Launch launch,
      String image,
      boolean ownDisks) {
    this(
        backend, nodes, routers, shards, directory, launch, image, List.of(), List.of(), ownDisks,
        Set.of());
  }
}
