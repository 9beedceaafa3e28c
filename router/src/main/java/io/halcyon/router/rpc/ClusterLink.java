package io.halcyon.router.rpc;

import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.load.Backoff;
import io.halcyon.proto.internal.v1.MetricHistory;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.v1.RelayedLink;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.RouterStatus;
import io.halcyon.router.admin.NodeAdmin;
import io.halcyon.router.dispatch.RetryConfig;
import io.halcyon.router.peers.PeerRequestHandler;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.router.watch.ShardStreams;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.clock.ClockWatch;
import io.halcyon.rpc.version.RouterDiscovery;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The router's control channels to the nodes. They update the cluster view and carry watches,
/// administrative calls and requests to peer routers. The link also chooses the routes of all
/// channels on its loops, including the batching streams. Thread-safe.
public final class ClusterLink implements AutoCloseable {
  private final List<String> contacts;
  private final NodeRoutes routes;
  private final NodeChannels channels;
  private final ClusterView view;
  private final LostNodes lostNodes;
  private final ScheduledExecutorService loop;
  private final Backoff backoff;
  private final ClusterFeed feed;
  private volatile @Nullable RouterRelayConnection relayConnection;

  private ClusterLink(
      List<String> contacts,
      ClusterView view,
      EventLoops loops,
      RetryConfig retry,
      PhysicalClock clock) {
    this.contacts = List.copyOf(contacts);
    this.routes = new NodeRoutes(view, loops);
    loops.routeWith(routes);
    this.channels = new NodeChannels(loops);
    this.view = view;
    this.lostNodes = new LostNodes(clock);
    this.loop = loops.next();
    this.backoff = retry.backoff();
    this.feed = new ClusterFeed(contacts, channels, view, loop, backoff, clock);
  }

  /// Opens the link and starts updating the view.
  public static ClusterLink start(
      List<String> contacts,
      ClusterView view,
      EventLoops loops,
      RetryConfig retry,
      PhysicalClock clock) {
    ClusterLink link = new ClusterLink(contacts, view, loops, retry, clock);
    view.onChange(link::follow);
    link.feed.start();
    return link;
  }

  private void follow(ShardMap map) {
    Set<String> wanted = new HashSet<>(contacts);
    wanted.addAll(map.addresses().values());
    channels.retain(wanted);
    routes.retain(wanted);
    lostNodes.update(map.activeAddresses());
  }

  /// Returns the links to nodes that are relayed now.
  ///
  /// @param own this router's address
  public List<RelayedLink> relayedLinks(String own) {
    return routes.relayedLinks().stream()
        .map(link -> link.toBuilder().setRouter(own).build())
        .toList();
  }

  /// Returns a monitor of the router's clock that polls the nodes over these channels.
  public ClockWatch clockWatch(GuardedClock clock, ClockWatch.Host host) {
    return new ClockWatch(clock, host, channels::to, loop);
  }

  /// Returns a function that fetches the metric history of the node at an address.
  public Function<String, MetricHistory> metricHistories() {
    return new GrpcMetricHistories(channels);
  }

  public ShardStreams shardStreams() {
    return new GrpcShardStreams(channels);
  }

  public NodeAdmin.Directory nodeAdmin() {
    return address -> new GrpcNodeAdmin(channels, address);
  }

  /// Returns the routers of the cluster. Blocks for a few seconds at most.
  ///
  /// @param own this router, which is listed even if it currently has no relay stream to a node
  public RouterList routers(RouterStatus own) {
    RouterList found = RouterDiscovery.discover(view.current().state(), channels::to);
    return found.getRoutersList().stream().anyMatch(router -> router.getId() == own.getId())
        ? found
        : found.toBuilder().addRouters(own).build();
  }

  /// Returns a client for the peer routers.
  ///
  /// @param own supplies this router's name
  public PeerRouters peerRouters(Supplier<RouterName> own) {
    return new GrpcPeerRouters(channels, view, lostNodes, own);
  }

  /// Starts serving requests from peer routers. Must be called only once.
  public void servePeerRequests(RouterName own, PeerRequestHandler handler) {
    RouterRelayConnection begun =
        new RouterRelayConnection(own, handler, contacts, channels, view, loop, backoff);
    relayConnection = begun;
    begun.start();
  }

  @Override
  public void close() {
    RouterRelayConnection begun = relayConnection;
    if (begun != null) {
      begun.close();
    }
    feed.close();
    channels.close();
    routes.close();
  }
}
