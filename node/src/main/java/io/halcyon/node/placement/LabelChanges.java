package io.halcyon.node.placement;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import java.util.Map;

/// Prevents a node from violating the placement rule of its pinned replicas by restarting with
/// other labels. Pure.
public final class LabelChanges {
  private LabelChanges() {}

  /// @throws HalcyonException with `Invalid` if the labels break the rule of one of the node's
  ///   replicas
  public static void check(ClusterState state, long node, Map<String, String> labels) {
    for (ShardRecord shard : state.getShardsList()) {
      if (breaksRule(state, shard, node, labels)) {
        throw new HalcyonException(
            new Failure.Invalid(
                "node.labels must include %s: n%d holds s%d, which is pinned to these labels. To change them, start the node with its old labels and decommission it first"
                    .formatted(
                        Placements.text(Placements.rule(state, shard.getGroup()).getLabelsMap()),
                        node,
                        shard.getId())));
      }
    }
  }

  /// Returns whether a node was assigned a replica for labels that it no longer has. If the rule
  /// has changed instead, the node must keep serving until the replica has moved.
  public static boolean breaksRule(
      ClusterState state, ShardRecord shard, long node, Map<String, String> labels) {
    PlacementRule rule = Placements.rule(state, shard.getGroup());
    return !Placements.allows(rule, labels)
        && (Layout.replicas(shard).contains(node) || shard.getMove().getTo() == node)
        && state.getNodesList().stream()
            .anyMatch(
                known -> known.getId() == node && Placements.allows(rule, known.getLabelsMap()));
  }
}
