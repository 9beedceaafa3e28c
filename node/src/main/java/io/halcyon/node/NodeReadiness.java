package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.ClockProblem;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.replica.host.Replica;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides whether a running node is ready: its clock and disk work, it is an active member with a
/// liveness lease, and each of its replicas takes part in its shard. Thread-safe.
final class NodeReadiness {
  private final NodeClock clocks;
  private final DiskWriteRetry diskWriteRetry;
  private final ClusterView view;
  private final Supplier<@Nullable ActiveNode> activeNode;
  private volatile boolean hasBeenReady;

  /// @param activeNode supplies null while the node has no cluster
  NodeReadiness(
      NodeClock clocks,
      DiskWriteRetry diskWriteRetry,
      ClusterView view,
      Supplier<@Nullable ActiveNode> activeNode) {
    this.clocks = clocks;
    this.diskWriteRetry = diskWriteRetry;
    this.view = view;
    this.activeNode = activeNode;
  }

  /// Returns why the node is not ready; empty if it is.
  ///
  /// @param migration what the migration of the node's data waits for, if anything
  Optional<String> unreadyReason(@Nullable String migration) {
    Optional<ClockProblem> wrongClock = clocks.problem().filter(ClockProblem::unready);
    if (wrongClock.isPresent()) {
      return wrongClock.map(ClockProblem::toString);
    }
    if (migration != null) {
      return Optional.of(migration);
    }
    ActiveNode node = activeNode.get();
    if (node == null) {
      return Optional.of("the node has no cluster yet");
    }
    Optional<String> refused = diskWriteRetry.currentFailure();
    if (refused.isPresent()) {
      return refused;
    }
    if (!node.isActive()) {
      return Optional.of("the node is joining its cluster");
    }
    if (!node.lease().isRecent()) {
      return Optional.of("the node holds no liveness lease");
    }
    Optional<Failure> failure = node.repairs().outOfService().values().stream().findFirst();
    if (failure.isPresent()) {
      return failure.map(why -> "a replica is out of service: " + why.message());
    }
    Optional<ShardId> repairing = node.repairs().inProgress().stream().findFirst();
    if (repairing.isPresent()) {
      return repairing.map(shard -> "the replica of shard " + shard + " is being repaired");
    }
    Optional<String> reason =
        view.current().getShardsList().stream()
            // A split must not make all of its nodes unready at once.
            .filter(shard ->
                shard.getSplitFrom() == 0 || shard.getId() != view.current().getSplit().getChild())
            .map(shard -> new ShardId(shard.getId()))
            .filter(shard -> view.hosts(node.identity().node(), shard))
            .flatMap(shard -> unreadyReason(shard, node.replicas().find(shard.value())).stream())
            .findFirst();
    if (reason.isEmpty()) {
      hasBeenReady = true;
    }
    return reason;
  }

  /// Returns why a replica keeps the node from being ready. A rolling restart stops the next node
  /// once this one is ready, and then needs this node's replicas for a quorum. Lagging later,
  /// during a burst of writes, does not make the node unready.
  private Optional<String> unreadyReason(ShardId shard, @Nullable Replica replica) {
    if (replica == null) {
      return Optional.of("the replica of shard " + shard + " is not open yet");
    }
    if (replica.leaderHint() == null) {
      return Optional.of("shard " + shard + " has no leader");
    }
    if (replica.status().progress().lastIndex() == 0) {
      return Optional.of("the replica of shard " + shard + " has not received its log yet");
    }
    return !hasBeenReady && replica.isBehind()
        ? Optional.of("the replica of shard " + shard + " is catching up")
        : Optional.empty();
  }
}
