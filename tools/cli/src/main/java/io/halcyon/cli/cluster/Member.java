package io.halcyon.cli.cluster;

import io.halcyon.chaos.cluster.ServerId;

/// One process of a local cluster.
///
/// @param name `n1`, `n2` ... for nodes, `r1`, `r2` ... for routers
/// @param port the gRPC port
/// @param peerPort a node's Raft port, or a router's PostgreSQL port
/// @param pid the PID of the most recently started process; 0 if none was started
/// @param startedMillis the start time of that process, which detects PID reuse
public record Member(
    String name, int port, int peerPort, int httpPort, long pid, long startedMillis) {
  boolean isNode() {
    return name.startsWith("n");
  }

  ServerId id() {
    return ServerId.parse(name);
  }

  /// Returns `host:port` of the gRPC server.
  String address() {
    return ClusterManifest.HOST + ":" + port;
  }

  /// Returns `host:port` of the HTTP server.
  String httpAddress() {
    return ClusterManifest.HOST + ":" + httpPort;
  }

  Member running(long newPid, long newStart) {
    return new Member(name, port, peerPort, httpPort, newPid, newStart);
  }
}
