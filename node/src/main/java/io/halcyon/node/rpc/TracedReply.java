package io.halcyon.node.rpc;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.rpc.trace.Tracing;

/// A reply that ends the request's trace span when it responds.
record TracedReply(TraceSpan span, Reply reply) implements Reply {
  /// Returns `reply` itself unless the router traces the request.
  static Reply of(Tracing tracing, OpRequest request, Reply reply) {
    return request.traceparent().isEmpty()
        ? reply
        : new TracedReply(tracing.request("replica", request.traceparent()), reply);
  }

  @Override
  public void ok(byte[] body) {
    span.end();
    reply.ok(body);
  }

  @Override
  public void fail(Failure failure) {
    span.end(failure);
    reply.fail(failure);
  }

  @Override
  public boolean isAbandoned() {
    return reply.isAbandoned();
  }

  @Override
  public boolean reserve(long bytes) {
    boolean reserved = reply.reserve(bytes);
    if (!reserved) {
      span.end(Failure.Overloaded.noRoom(bytes));
    }
    return reserved;
  }
}
