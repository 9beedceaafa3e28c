package io.halcyon.raftstorage.ratis;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.Eventually;
import io.halcyon.raftstorage.log.RecordingListener;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.log.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/// One shard on hosts that it shares with others.
final class RatisCluster implements TestCluster {
  private final RatisNodes nodes;
  private final ShardId shard;
  private final Map<NodeId, ReplicatedLog> logs = new ConcurrentHashMap<>();
  private final Map<NodeId, RecordingListener> listeners = new ConcurrentHashMap<>();

  RatisCluster(RatisNodes nodes) {
    this.nodes = nodes;
    this.shard = nodes.newShard();
  }

  @Override
  public ShardId shard() {
    return shard;
  }

  @Override
  public void start(NodeId node, List<NodeId> members) {
    var listener = new RecordingListener();
    listeners.put(node, listener);
    logs.put(node, nodes.open(node, shard, members, listener));
  }

  @Override
  public void stop(NodeId node) {
    log(node).close();
    logs.remove(node);
  }

  /// Stops a node's replica and deletes it.
  void wipe(NodeId node) {
    nodes.host(node).remove(shard, true);
    logs.remove(node);
  }

  @Override
  public ReplicatedLog log(NodeId node) {
    return Objects.requireNonNull(logs.get(node));
  }

  StoreDirectory home(NodeId node) {
    return ((RatisLog) log(node)).machine().storeDir();
  }

  @Override
  public RecordingListener listener(NodeId node) {
    return Objects.requireNonNull(listeners.get(node));
  }

  @Override
  public NodeId leader() {
    List<NodeId> found = new ArrayList<>();
    await(
        "a leader",
        () -> found.addAll(logs.keySet().stream().filter(n -> listener(n).ledTerm > 0).toList()));
    return found.getFirst();
  }

  @Override
  public void await(String what, BooleanSupplier condition) {
    Eventually.holds(what, condition::getAsBoolean);
  }

  @Override
  public boolean purgedBeyond(NodeId node, long index) {
    var division = nodes.host(node).division(shard);
    return division != null && division.getRaftLog().getStartIndex() > index;
  }

  /// The hosts close what is still open.
  @Override
  public void close() {}
}
