package io.halcyon.router.rpc;

import io.grpc.StatusRuntimeException;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.GetMetricHistoryRequest;
import io.halcyon.proto.internal.v1.MetricHistoriesGrpc;
import io.halcyon.proto.internal.v1.MetricHistory;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.function.Function;

/// Fetches the metric history of the node at an address. Blocks; not for event loops.
record GrpcMetricHistories(NodeChannels channels) implements Function<String, MetricHistory> {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public MetricHistory apply(String address) {
    try {
      return MetricHistoriesGrpc.newBlockingStub(channels.to(address))
          .withDeadlineAfter(TIMEOUT)
          .getMetricHistory(GetMetricHistoryRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      throw new HalcyonException(Failures.fromException(e), e);
    }
  }
}
