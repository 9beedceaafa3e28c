package io.halcyon.node.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.proto.internal.v1.EraseRecordsRequest;
import io.halcyon.proto.internal.v1.EraseRecordsResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.NodeHistoryGrpc;
import io.halcyon.proto.internal.v1.PurgeFilesRequest;
import io.halcyon.proto.internal.v1.PurgeFilesResponse;
import io.halcyon.proto.v1.ClusterState;

/// Serves `halcyon.internal.v1.NodeHistory`. Calls may block.
public final class NodeHistoryService extends NodeHistoryGrpc.NodeHistoryImplBase {
  /// Serves the calls, or throws `HalcyonException`.
  public interface Host {
    ClusterState change(HistoryChange change);

    EraseRecordsResponse eraseRecords(EraseRecordsRequest request);

    PurgeFilesResponse purgeFiles(PurgeFilesRequest request);
  }

  private final Host host;

  NodeHistoryService(Host host) {
    this.host = host;
  }

  @Override
  public void changeHistory(HistoryChange change, StreamObserver<ClusterState> responses) {
    UnaryResponses.respond(responses, () -> host.change(change));
  }

  @Override
  public void eraseRecords(
      EraseRecordsRequest request, StreamObserver<EraseRecordsResponse> responses) {
    UnaryResponses.respond(responses, () -> host.eraseRecords(request));
  }

  @Override
  public void purgeFiles(PurgeFilesRequest request, StreamObserver<PurgeFilesResponse> responses) {
    UnaryResponses.respond(responses, () -> host.purgeFiles(request));
  }
}
