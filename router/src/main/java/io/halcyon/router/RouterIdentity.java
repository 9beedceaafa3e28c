package io.halcyon.router;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;

/// How a router names itself to nodes, other routers and operators. Thread-safe.
final class RouterIdentity {
  private final long id = Randomness.identity();
  private final String shownHost;
  // 0 until the gRPC server has bound its port.
  private volatile int grpcPort;

  RouterIdentity(String shownHost) {
    this.shownHost = shownHost;
  }

  long id() {
    return id;
  }

  String shownHost() {
    return shownHost;
  }

  int grpcPort() {
    return grpcPort;
  }

  void setGrpcPort(int port) {
    grpcPort = port;
  }

  String shownAddress() {
    return new HostPort(shownHost, grpcPort).toString();
  }

  RouterName name() {
    return RouterName.newBuilder()
        .setId(id)
        .setAddress(shownAddress())
        .setRelease(Build.CURRENT.label())
        .setOldestLevel(ClusterVersions.BUILD.oldest())
        .setNewestLevel(ClusterVersions.BUILD.newest())
        .build();
  }
}
