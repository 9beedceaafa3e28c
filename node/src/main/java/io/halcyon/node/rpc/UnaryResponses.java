package io.halcyon.node.rpc;

import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.Failures;
import java.util.function.Supplier;

/// Completes a unary gRPC call with a supplier's result, or with the failure that the supplier
/// throws.
final class UnaryResponses {
  private UnaryResponses() {}

  static <A> void respond(StreamObserver<A> responses, Supplier<A> answer) {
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
