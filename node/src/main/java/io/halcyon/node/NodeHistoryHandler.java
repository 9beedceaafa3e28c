package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.node.rpc.NodeHistoryService;
import io.halcyon.node.system.HistoryRecords;
import io.halcyon.proto.internal.v1.EraseRecordsRequest;
import io.halcyon.proto.internal.v1.EraseRecordsResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.PurgeFilesRequest;
import io.halcyon.proto.internal.v1.PurgeFilesResponse;
import io.halcyon.proto.v1.ClusterState;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// Serves this node's part in protecting and erasing MVCC history. Thread-safe; calls block.
final class NodeHistoryHandler implements NodeHistoryService.Host {
  private final Node node;
  private final Supplier<ActiveNode> active;
  private final IntFunction<Replica> replicas;
  private final NodePurge purge;
  private final ReplicaConfig config;

  NodeHistoryHandler(
      Node node,
      Supplier<ActiveNode> active,
      IntFunction<Replica> replicas,
      NodePurge purge,
      ReplicaConfig config) {
    this.node = node;
    this.active = active;
    this.replicas = replicas;
    this.purge = purge;
    this.config = config;
  }

  @Override
  public ClusterState change(HistoryChange change) {
    ClusterState after =
        active
            .get()
            .systemLeader()
            .change(before ->
                HistoryRecords.changed(before, change, node.nowMillis(), config.protectionMax()));
    return change.getKindCase() == HistoryChange.KindCase.KIND_NOT_SET
        ? after
        : ClusterState.newBuilder().setHistory(after.getHistory()).build();
  }

  @Override
  public EraseRecordsResponse eraseRecords(EraseRecordsRequest request) {
    return replicas
        .apply(request.getShard())
        .erasure()
        .step(request, node.nowMillis() - config.retryWindow().toMillis());
  }

  @Override
  public PurgeFilesResponse purgeFiles(PurgeFilesRequest request) {
    ActiveNode current = active.get();
    if (current.identity().node().value() != request.getNode()) {
      throw new HalcyonException(
          new Failure.Unavailable(current.identity().node() + " answers at its address"));
    }
    return purge.advance(current, request.getGeneration());
  }
}
