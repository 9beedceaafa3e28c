package io.halcyon.node.recovery;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.floor.GrantorRecords;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// The plan by which a cluster continues with its surviving nodes. It depends only on their
/// reports, so every node computes the same plan.
///
/// A shard that still has a quorum is unchanged. Any other shard continues with a single voter, the
/// replica with the most recent log (Ongaro and Ousterhout 2014, section 5.4.1), and placement
/// rebuilds the other replicas. The system shard always does so, because its record must be
/// rewritten.
///
/// @param lost the nodes that belong to the cluster and have no report
/// @param state the cluster state after the recovery
public record RecoveryPlan(
    List<SurvivorReport> survivors, List<NodeId> lost, List<ShardPlan> shards, ClusterState state) {
  /// Routers may have received newer states from lost nodes, and accept only a higher version.
  private static final long VERSIONS_SKIPPED = 1_000_000;

  private static final Comparator<SurvivorReport.ReplicaReport> RECENCY =
      Comparator.comparingLong(SurvivorReport.ReplicaReport::term)
          .thenComparingLong(SurvivorReport.ReplicaReport::index)
          .thenComparing(SurvivorReport.ReplicaReport::node, Comparator.reverseOrder());

  /// The plan for one shard.
  ///
  /// @param best the replica with the most recent log
  /// @param left the surviving nodes that have a replica
  /// @param majority whether those nodes form a quorum; if so, `best` has every acknowledged write
  public record ShardPlan(SurvivorReport.ReplicaReport best, List<NodeId> left, boolean majority) {
    public ShardPlan {
      left = List.copyOf(left);
    }

    /// Returns whether `best` becomes the only voter.
    public boolean forced() {
      return !majority || best.shard().equals(ShardId.SYSTEM);
    }
  }

  public RecoveryPlan {
    survivors = List.copyOf(survivors);
    lost = List.copyOf(lost);
    shards = List.copyOf(shards);
  }

  /// Computes the plan from the reports of all surviving nodes, at least one, in any order.
  ///
  /// @throws HalcyonException with `Invalid` if the reports are inconsistent, or a recovery is
  ///   unnecessary or impossible
  public static RecoveryPlan of(List<SurvivorReport> survivors) {
    Set<NodeId> left = survivors.stream().map(SurvivorReport::node).collect(Collectors.toSet());
    if (survivors.stream().map(each -> each.state().getClusterId()).distinct().count() != 1) {
      throw refused("the reports are not of one cluster");
    }
    if (left.size() < survivors.size()) {
      throw refused("two reports are of the same node");
    }
    ClusterState before =
        survivors.stream()
            .max(
                Comparator.comparingLong((SurvivorReport each) -> each.state().getVersion())
                    .thenComparing(SurvivorReport::node))
            .orElseThrow()
            .state();
    Map<Integer, List<SurvivorReport.ReplicaReport>> held =
        survivors.stream()
            .flatMap(each -> each.replicas().stream())
            .collect(Collectors.groupingBy(replica -> replica.shard().value()));
    List<ShardPlan> shards =
        before.getShardsList().stream()
            .filter(shard -> !isUnopenedChild(before, shard, survivors))
            .map(shard ->
                planShard(new ShardId(shard.getId()), held.getOrDefault(shard.getId(), List.of())))
            .toList();
    if (shards.stream().allMatch(ShardPlan::majority)) {
      throw refused(
          "every shard has its majority: start these nodes again, and name the lost ones with `halcyon admin node decommission`");
    }
    List<NodeId> lost =
        before.getNodesList().stream()
            .filter(node -> isClusterMember(before, node))
            .map(node -> new NodeId(node.getId()))
            .filter(node -> !left.contains(node))
            .toList();
    return new RecoveryPlan(survivors, lost, shards, after(before, lost, shards));
  }

  /// Returns whether a shard is the child of an unfinished split and has no replica yet. It is then
  /// placed like its parent.
  private static boolean isUnopenedChild(
      ClusterState state, ShardRecord shard, List<SurvivorReport> survivors) {
    return state.hasSplit()
        && state.getSplit().getChild() == shard.getId()
        && !state.getRing().getShardsList().contains(shard.getId())
        && survivors.stream()
            .flatMap(each -> each.replicas().stream())
            .noneMatch(replica -> replica.shard().value() == shard.getId());
  }

  private static boolean isClusterMember(ClusterState state, NodeRecord node) {
    return node.getLiveness() != NodeRecord.Liveness.DOWN
        || state.getShardsList().stream()
            .flatMap(shard -> shard.getReplicasList().stream())
            .anyMatch(replica -> replica.getNode() == node.getId());
  }

  private static ShardPlan planShard(ShardId shard, List<SurvivorReport.ReplicaReport> replicas) {
    if (replicas.isEmpty()) {
      throw refused(
          "none of these nodes has a whole replica of "
              + shard
              + ": add the report of one that has, cut a damaged log with `halcyon recover cut` and inspect again,"
              + " or restore a backup into a new cluster");
    }
    SurvivorReport.ReplicaReport best = Collections.max(replicas, RECENCY);
    List<NodeId> left = replicas.stream().map(SurvivorReport.ReplicaReport::node).sorted().toList();
    return new ShardPlan(
        best,
        left,
        best.voters().stream().filter(left::contains).count() > best.voters().size() / 2);
  }

  private static ClusterState after(
      ClusterState before, List<NodeId> lost, List<ShardPlan> shards) {
    ClusterState.Builder after =
        before.toBuilder().setVersion(before.getVersion() + VERSIONS_SKIPPED);
    for (NodeRecord.Builder node : after.getNodesBuilderList()) {
      if (lost.contains(new NodeId(node.getId()))) {
        node.setLiveness(NodeRecord.Liveness.DOWN).setDecommissioning(true);
      }
    }
    Map<Integer, ShardPlan> shardPlans =
        shards.stream()
            .collect(
                Collectors.toMap(
                    shardPlan -> shardPlan.best().shard().value(), shardPlan -> shardPlan));
    for (ShardRecord.Builder shard : after.getShardsBuilderList()) {
      boolean unopened = !shardPlans.containsKey(shard.getId());
      ShardPlan shardPlan =
          Objects.requireNonNull(shardPlans.get(unopened ? shard.getSplitFrom() : shard.getId()));
      if (shardPlan.forced()) {
        long node = shardPlan.best().node().value();
        shard
            .clearMove()
            .clearLeaderHint()
            .setFounded(unopened)
            .clearReplicas()
            .addReplicas(ReplicaRecord.newBuilder().setNode(node).setGeneration(1));
      }
    }
    return GrantorRecords.reset(after.build());
  }

  static HalcyonException refused(String why) {
    return new HalcyonException(new Failure.Invalid(why));
  }
}
