package io.halcyon.client.rpc;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.TransactionsGrpc;
import io.halcyon.proto.v1.TxnStatusRequest;
import io.halcyon.proto.v1.TxnStatusResponse;
import io.halcyon.rpc.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Opens transaction sessions and looks up the status of requests. Thread-safe.
public final class TransactionStreams {
  private final RouterChannels channels;

  public TransactionStreams(RouterChannels channels) {
    this.channels = channels;
  }

  /// Opens a stream to a router; returns at once.
  public TransactionStream open(int router) {
    TransactionStream stream = new TransactionStream();
    TransactionsGrpc.newStub(ready(router)).session(stream.observer());
    return stream;
  }

  /// Looks up a request's outcome at a router. The future fails with a {@link HalcyonException}.
  public CompletableFuture<TxnStatusResponse> status(
      int router, TxnStatusRequest request, long timeoutMillis) {
    UnaryAnswer<TxnStatusResponse> answered = new UnaryAnswer<>("transactions");
    stub(router, timeoutMillis).status(request, answered);
    return answered.future;
  }

  /// Returns whether the router itself reported the failure, as opposed to a broken connection or a
  /// client-side timeout.
  public static boolean answered(Throwable failed) {
    return failed.getCause() instanceof StatusRuntimeException status
        && status.getTrailers() != null
        && status.getTrailers().containsKey(Failures.TRAILER);
  }

  /// Returns whether a call failed before a router could start it.
  public static boolean neverStarted(Throwable failed) {
    return failed.getCause() instanceof StatusRuntimeException status
        && Failures.neverStarted(status.getStatus(), status.getTrailers());
  }

  private TransactionsGrpc.TransactionsStub stub(int router, long timeoutMillis) {
    return TransactionsGrpc.newStub(ready(router))
        .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
  }

  private ManagedChannel ready(int router) {
    ManagedChannel channel = channels.channel(router);
    channel.resetConnectBackoff(); // the caller applies its own backoff
    return channel;
  }
}
