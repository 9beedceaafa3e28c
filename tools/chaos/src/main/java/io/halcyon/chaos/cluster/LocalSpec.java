package io.halcyon.chaos.cluster;

import io.halcyon.chaos.agent.InjectedDefect;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The specification of a cluster on this machine.
///
/// @param backend how the servers are isolated from each other
/// @param shards data shards
/// @param directory for data and logs; created if missing
/// @param launch runs the servers if they are processes
/// @param image runs the servers if they are containers
/// @param nodeFlags more settings for each node, as `--node.KEY=VALUE`
/// @param routerFlags more settings for each router
/// @param disks the file system of each node's dedicated disk; empty for no dedicated disks
/// @param defects safeguards that are disabled in the servers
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
  /// The name of the project's image in the documentation.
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

  /// Returns the flags that make nodes retain about `entries` entries of each log.
  ///
  /// @throws IllegalArgumentException if `entries` is less than one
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
