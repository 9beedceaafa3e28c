package io.halcyon.cli.admin.rpc;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractBlockingStub;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Sends each call to the first available router. Thread-safe.
final class RouterCalls implements AutoCloseable {
  private final EventLoops loops;
  private final List<ManagedChannel> channels;
  private final Duration timeout;

  /// @throws IllegalArgumentException if an address is not `host:port`
  RouterCalls(Endpoints routers, Duration timeout) {
    this.timeout = timeout;
    this.loops = EventLoops.start(1, routers.tls());
    this.channels =
        routers.addresses().stream().map(router -> Channels.open(router, loops)).toList();
  }

  /// @throws HalcyonException with the failure of the router that responded, or of the last router
  ///   if none did
  <S extends AbstractBlockingStub<S>, T> T call(Function<Channel, S> stub, Function<S, T> call) {
    Failure last = new Failure.Unavailable("no router given");
    for (ManagedChannel channel : channels) {
      try {
        return call.apply(
            stub.apply(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
      } catch (StatusRuntimeException e) {
        Failure failure = Failures.fromException(e);
        last = failure;
        if (!(failure instanceof Failure.Unavailable)) {
          throw new HalcyonException(failure, e);
        }
      }
    }
    throw new HalcyonException(last);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    loops.close();
  }
}
