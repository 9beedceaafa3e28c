package io.halcyon.chaos.launcher;

import java.nio.file.Path;
import java.util.List;

/// The arguments of `halcyon` that make a process a node or a router of a cluster. Addresses are
/// `host:port`. Stateless.
public final class ServerArguments {
  /// How a node finds its cluster, or bootstraps it.
  ///
  /// @param contacts the gRPC addresses of nodes
  /// @param bootstrapNodes how many nodes bootstrap the cluster; 0 for a node that joins later
  public record Membership(List<String> contacts, int bootstrapNodes, int shards, int replication) {
    public Membership {
      contacts = List.copyOf(contacts);
    }
  }

  private ServerArguments() {}

  public static List<String> node(
      Path data, String rpcAddress, String peerAddress, String httpAddress, Membership membership) {
    return List.of(
        "node",
        "--node.data=" + data,
        "--node.rpc-listen=" + rpcAddress,
        "--node.peer-listen=" + peerAddress,
        "--node.http-listen=" + httpAddress,
        "--node.membership.join=" + String.join(",", membership.contacts()),
        "--node.membership.bootstrap-nodes=" + membership.bootstrapNodes(),
        "--node.membership.shards=" + membership.shards(),
        "--node.membership.replication=" + membership.replication());
  }

  /// @param contacts the gRPC addresses of nodes
  public static List<String> router(
      List<String> contacts, String host, int grpcPort, int httpPort, int postgresPort) {
    return List.of(
        "router",
        "--router.contacts=" + String.join(",", contacts),
        "--router.listen.host=" + host,
        "--router.listen.grpc-port=" + grpcPort,
        "--router.listen.http-port=" + httpPort,
        "--router.listen.postgres-port=" + postgresPort);
  }
}
