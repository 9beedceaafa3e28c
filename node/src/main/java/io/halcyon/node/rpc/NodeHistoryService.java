package io.halcyon.node.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.NodeHistoryGrpc;
import io.halcyon.proto.v1.ClusterState;

/// Serves `halcyon.internal.v1.NodeHistory`. Calls may block.
public final class NodeHistoryService extends NodeHistoryGrpc.NodeHistoryImplBase {
  /// Answers the calls, or throws `HalcyonException`.
  public interface Host {
    ClusterState change(HistoryChange change);
  }

  private final Host host;

  NodeHistoryService(Host host) {
    this.host = host;
  }

  @Override
  public void changeHistory(HistoryChange change, StreamObserver<ClusterState> responses) {
    Unary.answer(responses, () -> host.change(change));
  }
}
