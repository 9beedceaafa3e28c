package io.halcyon.router.rpc;

import io.grpc.ManagedChannel;
import io.halcyon.proto.v1.RelayedLink;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Routes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/// The routes of all the router's channels, one for each node's address. Thread-safe.
final class NodeRoutes implements Routes, AutoCloseable {
  private final ClusterView view;
  private final EventLoops loops;
  private final ConcurrentMap<String, NodeRoute> byAddress = new ConcurrentHashMap<>();

  NodeRoutes(ClusterView view, EventLoops loops) {
    this.view = view;
    this.loops = loops;
  }

  @Override
  public ManagedChannel open(
      String address, Function<ChannelFactory<? extends Channel>, ManagedChannel> build) {
    return byAddress.computeIfAbsent(address, _ -> new NodeRoute(address, view, loops)).open(build);
  }

  @Override
  public void onUnansweredPing(String address) {
    NodeRoute route = byAddress.get(address);
    if (route != null) {
      route.suspect();
    }
  }

  /// Returns the links that are relayed now, without the router's address.
  List<RelayedLink> relayedLinks() {
    return byAddress.values().stream().flatMap(route -> route.relayedLink().stream()).toList();
  }

  /// Closes the routes to all other addresses.
  void retain(Collection<String> addresses) {
    byAddress.forEach((address, route) -> {
      if (!addresses.contains(address) && byAddress.remove(address, route)) {
        route.close();
      }
    });
  }

  @Override
  public void close() {
    retain(List.of());
  }
}
