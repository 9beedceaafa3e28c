package io.halcyon.testkit;

import io.halcyon.node.cluster.ClusterView;
import io.halcyon.rpc.link.FaultySockets;
import io.halcyon.rpc.link.LinkGate;
import io.halcyon.rpc.link.LinkState;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Injects faults into the network between the nodes and the router of an {@link EmbeddedCluster}.
///
/// A fault applies to all current and future connections: Raft, leases, clock checks, snapshots and
/// the router's calls. Bytes on a blocked link are buffered without an error, as in TCP when
/// packets are dropped. They arrive after {@link #heal} unless one side has closed the connection.
/// After a cut of 10 s or more, a connection stays stalled until TCP would retransmit, which may
/// take as long again; new connections work at once.
///
/// Faults are cumulative and survive restarts. Clients can always reach the router.
///
/// Thread-safe.
public final class ClusterNetwork {
  /// The node number that represents the router.
  static final int ROUTER = 0;

  private record Link(int from, int to) {}

  private final Map<Integer, EmbeddedNode> nodeByPort = new ConcurrentHashMap<>();
  private final Set<Link> blocked = ConcurrentHashMap.newKeySet();
  private final Set<Integer> isolated = ConcurrentHashMap.newKeySet();
  private final Set<Integer> paused = ConcurrentHashMap.newKeySet();
  private final Map<Integer, FaultySockets> sockets = new ConcurrentHashMap<>();
  private volatile Duration nodeRoundTrip = Duration.ZERO;
  private volatile Duration routerRoundTrip = Duration.ZERO;

  ClusterNetwork() {}

  /// Cuts a node off from all other nodes and from the router, in both directions.
  public void isolate(EmbeddedNode node) {
    isolated.add(numberOf(node));
  }

  /// Cuts a node off from the router only, in both directions.
  public void isolateFromRouter(EmbeddedNode node) {
    blockBothWays(numberOf(node), ROUTER);
  }

  /// Cuts all links between two groups of nodes, in both directions. The router, and nodes that are
  /// in neither group, still reach both.
  ///
  /// @throws IllegalArgumentException if a group is empty, or a node is in both
  public void partition(Collection<EmbeddedNode> group, Collection<EmbeddedNode> otherGroup) {
    var these = group.stream().map(this::numberOf).toList();
    var those = otherGroup.stream().map(this::numberOf).toList();
    if (these.isEmpty() || those.isEmpty() || !Collections.disjoint(these, those)) {
      throw new IllegalArgumentException(
          "a partition needs two non-empty groups without a common node: "
              + these
              + " and "
              + those);
    }
    these.forEach(one -> those.forEach(other -> blockBothWays(one, other)));
  }

  /// Blocks all traffic from one node to another, both requests and responses. The opposite
  /// direction stays open.
  ///
  /// @throws IllegalArgumentException if both are the same node
  public void blockOneWay(EmbeddedNode from, EmbeddedNode to) {
    var link = new Link(numberOf(from), numberOf(to));
    if (link.from() == link.to()) {
      throw new IllegalArgumentException("node " + link.from() + " cannot be cut off from itself");
    }
    blocked.add(link);
  }

  /// Adds to the round-trip time of every link, in place of an earlier delay. {@link #heal} does
  /// not end it.
  ///
  /// @throws IllegalArgumentException if a time is negative
  public void delay(Duration betweenNodes, Duration betweenRouterAndNodes) {
    if (betweenNodes.isNegative() || betweenRouterAndNodes.isNegative()) {
      throw new IllegalArgumentException(
          "a delay must not be negative: " + betweenNodes + " and " + betweenRouterAndNodes);
    }
    nodeRoundTrip = betweenNodes;
    routerRoundTrip = betweenRouterAndNodes;
  }

  /// Ends all partitions. Paused nodes stay paused.
  public void heal() {
    blocked.clear();
    isolated.clear();
    sockets.values().forEach(FaultySockets::release);
  }

  private void blockBothWays(int one, int other) {
    blocked.add(new Link(one, other));
    blocked.add(new Link(other, one));
  }

  private int numberOf(EmbeddedNode node) {
    if (!nodeByPort.containsValue(node)) {
      throw new IllegalArgumentException("node " + node.number() + " belongs to another cluster");
    }
    return node.number();
  }

  void pause(EmbeddedNode node) {
    paused.add(node.number());
  }

  void resume(EmbeddedNode node) {
    paused.remove(node.number());
    sockets.values().forEach(FaultySockets::release);
  }

  /// Registers a node's listen addresses, given as `host:port`.
  void register(EmbeddedNode node, String... addresses) {
    for (String address : addresses) {
      nodeByPort.put(ClusterView.parse(address).getPort(), node);
    }
  }

  /// Returns the factory for the outgoing connections of a node or the router.
  FaultySockets sockets(int owner) {
    return sockets.computeIfAbsent(owner, _ -> new FaultySockets(peer -> state(owner, peer)));
  }

  LinkGate gate(int owner) {
    return new LinkGate(peer -> state(owner, peer));
  }

  private LinkState state(int owner, InetSocketAddress peer) {
    int other = ownerOf(peer.getPort());
    if (paused.contains(owner) || paused.contains(other)) {
      return LinkState.PAUSED;
    }
    long nanos = oneWayNanos(owner, other);
    return new LinkState(passes(owner, other), passes(other, owner), nanos, nanos);
  }

  private long oneWayNanos(int from, int to) {
    return from == to ? 0 : (from == ROUTER ? routerRoundTrip : nodeRoundTrip).toNanos() / 2;
  }

  /// Returns the number of the node that listens on a port; -1 if there is none.
  private int ownerOf(int port) {
    EmbeddedNode node = nodeByPort.get(port);
    return node == null ? -1 : node.number();
  }

  private boolean passes(int from, int to) {
    return from == to
        || !(isolated.contains(from)
            || isolated.contains(to)
            || blocked.contains(new Link(from, to)));
  }
}
