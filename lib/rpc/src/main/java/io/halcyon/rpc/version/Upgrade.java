package io.halcyon.rpc.version;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.RouterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The progress of a rolling upgrade: which build each process runs, and what prevents finalizing.
/// Immutable.
public final class Upgrade {
  /// A node or router.
  ///
  /// @param name `n1`, or `router` and its address
  /// @param down whether it is a node that is down, whose build is that of its last registration
  public record Server(String name, Build build, boolean down) {
    /// Returns `runs` or `last ran`, and the build.
    public String runsBuild() {
      return (down ? "last ran " : "runs ") + build;
    }
  }

  private final ClusterState state;
  private final RouterList routers;
  private final List<Server> servers;

  public Upgrade(ClusterState state, RouterList routers) {
    this.state = state;
    this.routers = routers;
    List<Server> all = new ArrayList<>();
    for (NodeRecord node : state.getNodesList()) {
      if (ClusterVersions.mayRun(node)) {
        all.add(
            new Server(
                "n" + node.getId(),
                Build.of(node),
                node.getLiveness() == NodeRecord.Liveness.DOWN));
      }
    }
    for (RouterStatus router : routers.getRoutersList()) {
      all.add(new Server("router " + router.getAddress(), Build.of(router), false));
    }
    this.servers = List.copyOf(all);
  }

  /// Returns the nodes, except those that are decommissioned and down, and then the routers.
  public List<Server> servers() {
    return servers;
  }

  /// Returns the processes whose release is unknown, or older than that of some other process.
  public List<Server> old() {
    List<Build> builds = servers.stream().map(Server::build).distinct().toList();
    return servers.stream()
        .filter(server -> builds.stream().anyMatch(server.build()::isOlderThan))
        .toList();
  }

  /// Returns whether the cluster version is older than this build serves. Restarting one node after
  /// another with this build would then lose the quorum.
  public boolean isTooOldToRoll() {
    return ClusterVersions.of(state) < ClusterVersions.BUILD.oldest();
  }

  /// Returns whether finalizing would raise the cluster version.
  public boolean raisesClusterVersion() {
    return ClusterVersions.newestSupported(state) > ClusterVersions.of(state);
  }

  /// Returns the old processes as an obstacle to finalizing; empty if there are none.
  public Optional<String> oldServersRefusal() {
    List<Server> old = old();
    if (old.isEmpty()) {
      return Optional.empty();
    }
    String names =
        old.stream()
            .map(server -> server.name() + " " + server.runsBuild())
            .collect(Collectors.joining(", "));
    String remedy =
        isTooOldToRoll()
            ? ClusterVersions.WAYS_FROM_OLD_VERSION
            : "Restart "
                + (old.size() == 1 ? "it" : "them")
                + " with the new release; stop a router or decommission a node that is not needed";
    return Optional.of("the upgrade cannot be finalized: " + names + ". " + remedy);
  }

  /// Returns the nodes that may hide an old router as an obstacle to finalizing; empty if there are
  /// none, or if finalizing changes nothing.
  public Optional<String> silentNodesRefusal() {
    if (routers.getSilentNodesCount() == 0 || !raisesClusterVersion()) {
      return Optional.empty();
    }
    return Optional.of(
        "the upgrade cannot be finalized: "
            + silentNodes()
            + " did not report the connected routers, which may be old. Try again");
  }

  /// Returns the names of the active nodes whose routers are not known; empty if there are none.
  public String silentNodes() {
    return routers.getSilentNodesList().stream()
        .map(node -> "n" + node)
        .collect(Collectors.joining(", "));
  }
}
