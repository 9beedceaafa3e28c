package io.halcyon.node.stop;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queries other nodes, in parallel, for their stop phase and their replicas. Thread-safe; blocks
/// for at most the deadlines of two calls.
final class PeerSurvey {
  private static final Logger log = LoggerFactory.getLogger(PeerSurvey.class);

  private final Peers peers;
  private final ClusterView view;
  private final Executor executor;

  PeerSurvey(Peers peers, ClusterView view, Executor executor) {
    this.peers = peers;
    this.view = view;
    this.executor = executor;
  }

  /// Returns the reports of the nodes that respond.
  Map<NodeId, PeerReport> query(Set<NodeId> nodes) {
    Map<NodeId, CompletableFuture<Optional<PeerReport>>> calls = new HashMap<>();
    for (NodeId node : nodes) {
      calls.put(
          node,
          CompletableFuture.supplyAsync(() -> view.node(node).flatMap(this::query), executor));
    }
    Map<NodeId, PeerReport> reports = new HashMap<>();
    calls.forEach((node, call) -> call.join().ifPresent(report -> reports.put(node, report)));
    return reports;
  }

  private Optional<PeerReport> query(NodeRecord node) {
    try {
      // The phase is read first. In the other order, the replicas could be those of a process that
      // has stopped since, and the phase that of its successor.
      HelloResponse hello = peers.hello(node.getRpcAddress(), HelloRequest.getDefaultInstance());
      if (hello.getNodeId() != node.getId()) {
        // A pod that has lost its volume returns as another node at the same address.
        return Optional.empty();
      }
      Map<Integer, ReplicaStatus> replicas = new HashMap<>();
      for (ReplicaStatus replica : peers.cluster(node.getRpcAddress()).getReplicasList()) {
        replicas.put(replica.getShard(), replica);
      }
      boolean active = node.getLiveness() == NodeRecord.Liveness.ACTIVE;
      return Optional.of(new PeerReport(hello.getStopPhase(), active, replicas));
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("node", node.getId()).setCause(e).log("a node does not answer");
      return Optional.empty();
    }
  }
}
