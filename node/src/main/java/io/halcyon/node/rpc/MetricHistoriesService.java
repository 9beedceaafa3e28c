package io.halcyon.node.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.proto.internal.v1.GetMetricHistoryRequest;
import io.halcyon.proto.internal.v1.MetricHistoriesGrpc;
import io.halcyon.proto.internal.v1.MetricHistory;
import io.halcyon.rpc.monitor.MetricSampler;

/// Serves the last hour of this node's resource use to the routers' consoles.
final class MetricHistoriesService extends MetricHistoriesGrpc.MetricHistoriesImplBase {
  private final MetricSampler sampler;

  MetricHistoriesService(MetricSampler sampler) {
    this.sampler = sampler;
  }

  @Override
  public void getMetricHistory(
      GetMetricHistoryRequest request, StreamObserver<MetricHistory> responses) {
    UnaryResponses.respond(responses, sampler::history);
  }
}
