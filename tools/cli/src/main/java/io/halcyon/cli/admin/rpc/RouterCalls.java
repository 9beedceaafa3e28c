package io.halcyon.cli.admin.rpc;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractBlockingStub;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.ServingChannels;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/// Sends each call to the first router that serves, and to the others if it is unavailable.
/// Thread-safe.
final class RouterCalls implements AutoCloseable {
  private final ServingChannels channels;
  private final Duration timeout;

  /// @throws IllegalArgumentException if an address is not `host:port`
  RouterCalls(Endpoints routers, Duration timeout) {
    this.timeout = timeout;
    this.channels = new ServingChannels(routers);
  }

  /// @throws HalcyonException with the failure of the router that responded, or of the last router
  ///   if none did
  <S extends AbstractBlockingStub<S>, T> T call(Function<Channel, S> stub, Function<S, T> call) {
    Failure last = new Failure.Unavailable("no router given");
    List<ManagedChannel> preferred =
        Stream.concat(channels.serving().stream(), channels.all().stream()).distinct().toList();
    for (ManagedChannel channel : preferred) {
      try {
        return call.apply(
            stub.apply(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
      } catch (StatusRuntimeException e) {
        Failure failure = Failures.fromException(e);
        last = failure;
        channels.onFailure();
        if (!(failure instanceof Failure.Unavailable)) {
          throw new HalcyonException(failure, e);
        }
      }
    }
    throw new HalcyonException(last);
  }

  @Override
  public void close() {
    channels.close();
  }
}
