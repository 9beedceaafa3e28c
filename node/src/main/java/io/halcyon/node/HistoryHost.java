package io.halcyon.node;

import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.rpc.NodeHistoryService;
import io.halcyon.node.system.HistoryRecords;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.ClusterState;
import java.util.function.Supplier;

/// This node's part in protecting and erasing history. Thread-safe; calls block.
final class HistoryHost implements NodeHistoryService.Host {
  private final Node node;
  private final Supplier<ActiveNode> active;
  private final ReplicaConfig config;

  HistoryHost(Node node, Supplier<ActiveNode> active, ReplicaConfig config) {
    this.node = node;
    this.active = active;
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
}
