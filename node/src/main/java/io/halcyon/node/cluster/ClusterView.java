package io.halcyon.node.cluster;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.state.ClusterDeltas;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This process's cached copy of the cluster state. It may be stale and is only advisory: a shard's
/// own records (R1) or the system shard recheck everything that matters.
///
/// Thread-safe. Listeners receive the states one at a time, in version order.
public final class ClusterView {
  /// Covers the changes between two lease renewals. States share their unchanged records.
  private static final int RECENT_STATES_MAX = 16;

  /// A state with its shards by id; every proposal looks one up.
  private record Indexed(ClusterState state, Map<Integer, ShardRecord> shards) {}

  private final Deque<ClusterState> recent = new ConcurrentLinkedDeque<>();
  private final List<Consumer<ClusterState>> listeners = new CopyOnWriteArrayList<>();
  private volatile Indexed indexed = new Indexed(ClusterState.getDefaultInstance(), Map.of());

  /// Adopts a state if it is newer than the current one.
  public synchronized void offer(ClusterState state) {
    if (state.getVersion() > current().getVersion()) {
      Map<Integer, ShardRecord> shards = HashMap.newHashMap(state.getShardsCount());
      state.getShardsList().forEach(shard -> shards.put(shard.getId(), shard));
      indexed = new Indexed(state, shards);
      recent.addFirst(state);
      if (recent.size() > RECENT_STATES_MAX) {
        recent.removeLast();
      }
      listeners.forEach(listener -> listener.accept(state));
    }
  }

  public ClusterState current() {
    return indexed.state();
  }

  /// Returns the message that updates a node with an earlier version: a delta if that version is
  /// recent.
  public ClusterState updateFrom(long version) {
    ClusterState state = current();
    return recent.stream()
        .filter(known -> known.getVersion() == version)
        .findFirst()
        .map(known -> ClusterDeltas.encode(known, state))
        .orElse(state);
  }

  /// Calls the listener with the current state, if there is one, and with every later one.
  ///
  /// @return a task that ends the subscription
  public synchronized Runnable listen(Consumer<ClusterState> listener) {
    listeners.add(listener);
    if (current().getVersion() > 0) {
      listener.accept(current());
    }
    return () -> listeners.remove(listener);
  }

  public Optional<NodeRecord> node(NodeId id) {
    return current().getNodesList().stream().filter(n -> n.getId() == id.value()).findFirst();
  }

  public Optional<ShardRecord> shard(ShardId id) {
    return Optional.ofNullable(indexed.shards().get(id.value()));
  }

  /// Returns a node's unresolved peer address; null while it is unknown.
  public @Nullable InetSocketAddress raftAddress(NodeId id) {
    return node(id).map(NodeRecord::getRaftAddress).map(ClusterView::parse).orElse(null);
  }

  /// Returns the address for peer messages to a node. Returns null while it is unknown, or if
  /// another node has taken the address since this one went down: a machine that lost its disk
  /// returns under a new id.
  @Nullable InetSocketAddress dialAddress(NodeId id) {
    return node(id)
        .filter(node -> member(node) || !taken(node))
        .map(node -> parse(node.getRaftAddress()))
        .orElse(null);
  }

  /// Returns the peer addresses to try, in order: the node's advertised IP address, then its host
  /// name.
  public List<InetSocketAddress> dialAddresses(NodeId id, AddressBook book) {
    InetSocketAddress named = dialAddress(id);
    if (named == null) {
      return List.of();
    }
    InetAddress advertised = book.advertised(named.getHostString());
    return advertised == null
        ? List.of(named)
        : List.of(new InetSocketAddress(advertised, named.getPort()), named);
  }

  private boolean taken(NodeRecord gone) {
    return current().getNodesList().stream()
        .anyMatch(node -> member(node) && node.getRaftAddress().equals(gone.getRaftAddress()));
  }

  private static boolean member(NodeRecord node) {
    return node.getLiveness() == NodeRecord.Liveness.ACTIVE
        || node.getLiveness() == NodeRecord.Liveness.JOINING;
  }

  /// Returns whether the shard's record lists a replica on the node. A replica that is still moving
  /// there is not listed.
  public boolean hosts(NodeId node, ShardId shard) {
    return Lists.any(
        shard(shard).map(ShardRecord::getReplicasList).orElse(List.of()),
        replica -> replica.getNode() == node.value());
  }

  /// Parses `host:port` without resolving the host.
  ///
  /// @throws IllegalArgumentException if the address is malformed
  public static InetSocketAddress parse(String address) {
    return HostPort.parse(address).unresolved();
  }
}
