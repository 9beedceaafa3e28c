package io.halcyon.node.repair;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.proto.internal.v1.ReplaceReplicaRequest;
import io.halcyon.proto.internal.v1.ReplaceReplicaRequest.Step;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests the steps of replacing or moving a replica from a shard's leader. Every step is
/// idempotent.
///
/// Thread-safe; calls block.
public final class ReplicaSteps {
  private static final Logger log = LoggerFactory.getLogger(ReplicaSteps.class);

  private final ClusterView view;
  private final Peers peers;

  public ReplicaSteps(ClusterView view, Peers peers) {
    this.view = view;
    this.peers = peers;
  }

  /// Returns whether a node other than `node` is known to have a replica of the shard.
  public boolean hasOtherReplicas(ShardId shard, NodeId node) {
    return hosts(shard).stream().anyMatch(host -> host.getId() != node.value());
  }

  /// Requests a step for the replica on `node`. Tries every host, since only the leader can execute
  /// it.
  ///
  /// @param self whether to try `node` too, which may be the leader
  /// @return whether the step is done
  public boolean tryStep(ShardId shard, NodeId node, Step step, boolean self) {
    Failure last = new Failure.Unavailable("no other node is known to have a replica");
    List<NodeRecord> candidates = new ArrayList<>(hosts(shard));
    candidates.removeIf(host -> host.getId() == node.value());
    view.node(node).filter(_ -> self).ifPresent(candidates::add);
    for (NodeRecord host : candidates) {
      Failure failure = send(host, shard, node, step);
      if (failure == null) {
        return true;
      }
      // The leader's error is more useful than a follower's `NotLeader`.
      last = failure instanceof Failure.NotLeader ? last : failure;
    }
    logPostponed(shard, node, step, last);
    return false;
  }

  /// Makes a node open an empty replica that waits to be added as a learner.
  ///
  /// @return whether the replica is open
  public boolean tryOpen(ShardId shard, NodeId node) {
    NodeRecord host = view.node(node).orElse(NodeRecord.getDefaultInstance());
    Failure failure = send(host, shard, node, Step.OPEN);
    if (failure != null) {
      logPostponed(shard, node, Step.OPEN, failure);
    }
    return failure == null;
  }

  /// Returns whether a node reports a large apply backlog for its replica, which as a leader would
  /// serve nothing until it has caught up. Also true if the node does not respond: a transfer to it
  /// would block the shard until the timeout.
  public boolean isBehind(ShardId shard, NodeId node) {
    try {
      return view.node(node).stream()
          .flatMap(host -> peers.cluster(host.getRpcAddress()).getReplicasList().stream())
          .anyMatch(replica -> replica.getShard() == shard.value() && replica.getBehind());
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("node", node).setCause(e).log("a node does not tell how far it is");
      return true;
    }
  }

  private static void logPostponed(ShardId shard, NodeId node, Step step, Failure failure) {
    log.atInfo()
        .addKeyValue("shard", shard)
        .addKeyValue("node", node)
        .addKeyValue("step", step)
        .addKeyValue("failure", failure.message())
        .log("a replica's change waits");
  }

  private @Nullable Failure send(NodeRecord host, ShardId shard, NodeId node, Step step) {
    try {
      peers.replaceReplica(
          host.getRpcAddress(),
          ReplaceReplicaRequest.newBuilder()
              .setShard(shard.value())
              .setNode(node.value())
              .setStep(step)
              .build());
      return null;
    } catch (HalcyonException e) {
      return e.failure();
    }
  }

  private List<NodeRecord> hosts(ShardId shard) {
    return view.shard(shard).map(ShardRecord::getReplicasList).stream()
        .flatMap(List::stream)
        .map(ReplicaRecord::getNode)
        .map(node -> view.node(new NodeId(node)))
        .flatMap(Optional::stream)
        .toList();
  }
}
