package io.halcyon.node;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import java.util.Map;

/// A node's advertised addresses, each `host:port`.
///
/// @param ip the IP address of the host name; empty if it is not advertised
public record NodeAddresses(String rpc, String peer, String http, String ip) {
  /// Returns a registration request with the node's addresses, release, labels and current clock.
  RegisterRequest.Builder registration(HlcClock clock, Map<String, String> labels) {
    return RegisterRequest.newBuilder()
        .setRpcAddress(rpc)
        .setRaftAddress(peer)
        .setHttpAddress(http)
        .setIp(ip)
        .setHlc(clock.tick())
        .setWallMillis(clock.physical().millis())
        .setRelease(Build.CURRENT.label())
        .setOldestLevel(ClusterVersions.BUILD.oldest())
        .setNewestLevel(ClusterVersions.BUILD.newest())
        .putAllLabels(labels);
  }
}
