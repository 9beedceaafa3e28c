package io.halcyon.chaos.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Where the servers of a cluster run: their addresses, and how they are started there.
///
/// Owned by the thread that drives the cluster; {@link #close} may be called by any other.
interface Hosts extends AutoCloseable {
  /// The listeners of a server.
  enum Listener {
    RPC,
    PEERS,
    HTTP,
    POSTGRES
  }

  /// Returns the address that a server listens on and others reach it at.
  String host(ServerId server);

  /// Returns the port of one of a server's listeners, the same on each call.
  int port(ServerId server, Listener listener);

  /// Prepares a server's host to run it. Called once for each server.
  ///
  /// @param arguments of the `halcyon` command
  /// @param directories local directories that the server sees at the same paths
  ServerIncarnation.Starter prepare(
      ServerId server, ServerLaunch launch, List<String> arguments, List<Path> directories);

  /// Returns the network between the hosts; empty if they have no firewalls.
  Optional<Network> network();

  /// Removes the hosts. The processes must have exited. Idempotent.
  @Override
  void close();

  /// Returns `host:port`.
  default String address(ServerId server, Listener listener) {
    return host(server) + ":" + port(server, listener);
  }
}
