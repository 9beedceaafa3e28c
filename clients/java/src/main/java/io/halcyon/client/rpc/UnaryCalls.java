package io.halcyon.client.rpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.trace.TraceHeader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Makes single attempts of unary calls. Thread-safe.
public final class UnaryCalls {
  private final RouterChannels channels;

  public UnaryCalls(RouterChannels channels) {
    this.channels = channels;
  }

  /// Starts one call to a router. The future fails with a [HalcyonException], for which
  /// [TransactionStreams#answered] returns whether the router reported the failure. Failing or
  /// canceling the future cancels the call.
  public <Q, R> CompletableFuture<R> start(
      int router, UnaryMethod<Q, R> method, Q request, long timeoutNanos, String traceparent) {
    UnaryAnswer<R> answer =
        new UnaryAnswer<>(
            method.equals(UnaryMethod.EXECUTE)
                ? "transactions"
                : method.descriptor.getFullMethodName());
    ClientCall<Q, R> call =
        channel(router, traceparent).newCall(method.descriptor, within(timeoutNanos));
    ClientCalls.asyncUnaryCall(call, request, answer);
    var ignored =
        answer.future.whenComplete((response, thrown) -> {
          if (thrown != null) {
            call.cancel("the attempt has ended", null);
          }
        });
    return answer.future;
  }

  /// Makes later calls use a new connection, after one that began at `sentNanos` got no useful
  /// answer.
  public void reconnect(int router, long sentNanos) {
    channels.reconnect(router, sentNanos);
  }

  private Channel channel(int router, String traceparent) {
    ManagedChannel channel = channels.channel(router);
    channel.resetConnectBackoff(); // the caller applies its own backoff
    return TraceHeader.attach(channel, traceparent);
  }

  private static CallOptions within(long timeoutNanos) {
    return CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
  }
}
