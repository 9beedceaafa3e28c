package io.halcyon.client.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.HalcyonException;
import java.util.concurrent.CompletableFuture;

/// Completes a future with the response of a unary call.
final class UnaryAnswer<R> implements StreamObserver<R> {
  final CompletableFuture<R> future = new CompletableFuture<>();
  private final String service;

  /// @param service describes the service if the router lacks it
  UnaryAnswer(String service) {
    this.service = service;
  }

  @Override
  public void onNext(R response) {
    future.complete(response);
  }

  @Override
  public void onError(Throwable thrown) {
    future.completeExceptionally(
        new HalcyonException(TransactionStream.failure(thrown, service), thrown));
  }

  @Override
  public void onCompleted() {
    future.completeExceptionally(new HalcyonException(TransactionStream.ENDED));
  }
}
