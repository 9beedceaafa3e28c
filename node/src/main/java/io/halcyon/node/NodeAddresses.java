package io.halcyon.node;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import java.net.InetSocketAddress;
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

  /// Returns the addresses of a node whose servers have bound the given ports.
  static NodeAddresses advertised(NodeConfig config, int rpcPort, int httpPort) {
    InetSocketAddress rpc = ClusterView.parse(config.rpcListen());
    InetSocketAddress peer = ClusterView.parse(config.peerListen());
    InetSocketAddress page = ClusterView.parse(config.httpListen());
    String host = config.advertiseHost();
    return new NodeAddresses(
        new HostPort(host.isEmpty() ? rpc.getHostString() : host, rpcPort).toString(),
        new HostPort(host.isEmpty() ? peer.getHostString() : host, peer.getPort()).toString(),
        new HostPort(host.isEmpty() ? page.getHostString() : host, httpPort).toString(),
        config.advertiseIp());
  }
}
