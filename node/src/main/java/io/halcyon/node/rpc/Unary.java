package io.halcyon.node.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.Failures;
import java.util.function.Supplier;

/// Completes a unary gRPC call with a supplier's result, or with the failure that the supplier
/// throws.
final class Unary {
  private Unary() {}

  static <A> void answer(StreamObserver<A> responses, Supplier<A> answer) {
    A result;
    try {
      result = answer.get();
    } catch (HalcyonException e) {
      responses.onError(Failures.exception(e.failure()));
      return;
    }
    responses.onNext(result);
    responses.onCompleted();
  }
}
