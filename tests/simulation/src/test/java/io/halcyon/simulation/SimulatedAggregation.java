package io.halcyon.simulation;

import io.halcyon.core.id.NodeId;
import io.halcyon.node.floor.FloorAggregator;
import java.util.Set;

/// Drives a node's {@link FloorAggregator}, as `node.floor.AggregationService` does.
final class SimulatedAggregation implements FloorAggregator.Host {
  private final SimulatedCluster cluster;
  private final NodeProcess node;
  private final FloorAggregator aggregator;
  private long delegated;

  SimulatedAggregation(SimulatedCluster cluster, NodeProcess node) {
    this.cluster = cluster;
    this.node = node;
    this.aggregator = new FloorAggregator(node.id(), node.lease().floor(), node.hlc(), this, 1);
  }

  /// Returns false if the node must request clocks itself. It also returns false at random, to
  /// model the retry of overdue clock requests.
  boolean delegate(long timestamp) {
    if (cluster.floorMode() != FloorMode.AGGREGATED
        || cluster.scheduler().chance(0.1)
        || !aggregator.delegate(timestamp, cluster.machines().size())) {
      return false;
    }
    delegated = Math.max(delegated, timestamp);
    return true;
  }

  void floorChanged() {
    aggregator.floorChanged();
  }

  /// Safety must not depend on nodes agreeing on the aggregator.
  @Override
  public boolean connected(NodeId other) {
    return cluster.scheduler().chance(0.8);
  }

  @Override
  public void send(NodeId to, FloorAggregator.Message message) {
    long hlc = node.hlc().peek();
    node.send(cluster.machine(to), other -> other.aggregation().received(node.id(), hlc, message));
  }

  private void received(NodeId from, long senderHlc, FloorAggregator.Message message) {
    if (message instanceof FloorAggregator.Reply reply) {
      long floor =
          cluster.hasMutation(ProtocolMutation.AGGREGATOR_RELAYS_CLOCK) ? senderHlc : reply.floor();
      if (cluster.hasMutation(ProtocolMutation.REPLY_COVERS_LATER_TIMESTAMPS)) {
        floor = Math.max(floor, delegated);
      }
      // The simulated load is too light to make aggregation worthwhile.
      aggregator.onMessage(from, new FloorAggregator.Reply(floor, true));
      cluster.floorOracle().computed(node.lease().floor().floor(node.hlc().peek()));
    } else {
      aggregator.onMessage(from, message);
    }
  }

  @Override
  public void requestClocks(Set<NodeId> nodes, long timestamp) {
    node.askClocks(nodes);
  }

  @Override
  public void schedule(long delayNanos, Runnable task) {
    cluster.scheduler().after(delayNanos, node.process(), task);
  }
}
