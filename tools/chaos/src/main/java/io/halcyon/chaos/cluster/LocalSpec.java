package io.halcyon.chaos.cluster;

import io.halcyon.chaos.agent.InjectedDefect;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
/// @param disks what is on the disk that each node has of its own; empty: they have none
/// @param defects safeguards that the servers lack
public record LocalSpec(
    Backend backend,
    int nodes,
    int routers,
    int shards,
    Path directory,
    ServerLaunch launch,
    String image,
    List<String> nodeFlags,
    List<String> routerFlags,
    Optional<FileSystem> disks,
    Set<InjectedDefect> defects) {
  /// The name that the documents give the project's image.
  public static final String IMAGE = "halcyon";

  public LocalSpec {
    if (nodes < 1 || routers < 1 || shards < 1) {
      throw new IllegalArgumentException(
          "a cluster needs a node, a router and a shard at least: "
              + nodes
              + ", "
              + routers
              + ", "
              + shards);
    }
    if (backend == Backend.CONTAINERS && disks.filter(FileSystem::losesPower).isPresent()) {
      throw new IllegalArgumentException(
          "a container cannot have its disk mounted anew: take the backend netns or local");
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
      ServerLaunch launch,
      String image,
      Optional<FileSystem> disks) {
    this(
        backend, nodes, routers, shards, directory, launch, image, List.of(), List.of(), disks,
        Set.of());
  }

  /// Returns those settings that are for one kind of server, as flags.
  ///
  /// @throws IllegalArgumentException unless each is `node.KEY=VALUE` or `router.KEY=VALUE`
  public static List<String> flags(ServerId.Kind kind, List<String> settings) {
    for (String setting : settings) {
      if (!setting.matches("(node|router)\\.[^=]+=.*")) {
        throw new IllegalArgumentException(
            "a setting must be node.KEY=VALUE or router.KEY=VALUE: " + setting);
      }
    }
    String prefix = kind == ServerId.Kind.NODE ? "node." : "router.";
    return settings.stream()
        .filter(each -> each.startsWith(prefix))
        .map(each -> "--" + each)
        .toList();
  }

  /// Returns the flags of nodes that keep about so many entries of each log.
  ///
  /// @throws IllegalArgumentException if that is less than one
  public static List<String> shortLogs(int entries) {
    if (entries < 1) {
      throw new IllegalArgumentException("a log keeps one entry at least");
    }
    return List.of(
        "--node.raft.segment-bytes=16384",
        "--node.raft.flush-entries=" + entries,
        "--node.raft.retained-entries=0");
  }
}
