package io.halcyon.node.placement;

import io.halcyon.core.id.NodeId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.monitor.ProcessResources;
import io.halcyon.rpc.state.ShardCapacity;
import java.util.Optional;
import java.util.function.Supplier;

/// Publishes how close a node and its cluster are to the limits of their memory.
public final class CapacityMetrics {
  private CapacityMetrics() {}

  /// @param self the node's id, once it has one
  public static void register(
      ProcessResources.Gauges gauges, ClusterView view, Supplier<Optional<NodeId>> self) {
    gauges.gauge(
        "halcyon.capacity.replicas",
        "Replicas that this node has or is receiving",
        () ->
            self.get()
                .map(node -> ShardCapacity.replicasByNode(view.current()).get(node.value()))
                .orElse(0));
    gauges.gauge(
        "halcyon.capacity.replicas.limit",
        "Replicas that this node's memory holds; 0 until the cluster has recorded that",
        () -> self.get().flatMap(view::node).map(NodeRecord::getReplicasMax).orElse(0));
    gauges.gauge(
        "halcyon.capacity.shards.ratio",
        "Shards per shard that the nodes' memory holds, in the fullest placement group; splits stop at 1",
        () ->
            ShardCapacity.of(view.current()).stream()
                .mapToDouble(ShardCapacity::ratio)
                .max()
                .orElse(0));
  }
}
