package io.halcyon.txn.coordinator;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;

/// Creates the error for a response that does not match its request, which is a bug in the router
/// or the node.
final class UnexpectedResponse {
  private UnexpectedResponse() {}

  static InvariantViolation error(Class<? extends Request> request, Response response) {
    return new InvariantViolation(request.getSimpleName() + " answered with " + response);
  }
}
