package io.halcyon.client.rpc;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.trace.TraceHeader;
import java.util.concurrent.TimeUnit;

/// Makes single attempts of blocking calls of the key-value, lease and lock services. Thread-safe.
public final class UnaryCalls {
  private final RouterChannels channels;

  public UnaryCalls(RouterChannels channels) {
    this.channels = channels;
  }

  /// Makes one blocking call to a router.
  ///
  /// @throws HalcyonException if the call fails; [TransactionStreams#answered] returns whether the
  ///   router reported the failure
  public <Q, R> R call(
      int router, UnaryMethod<Q, R> method, Q request, long timeoutNanos, String traceparent) {
    ManagedChannel channel = channels.channel(router);
    channel.resetConnectBackoff(); // the caller applies its own backoff
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
    try {
      return ClientCalls.blockingUnaryCall(
          TraceHeader.attach(channel, traceparent), method.descriptor, options, request);
    } catch (StatusRuntimeException e) {
      throw new HalcyonException(
          TransactionStream.failure(e, method.descriptor.getFullMethodName()), e);
    }
  }
}
