package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.trace.TraceSpan;
import java.util.Locale;

/// The trace span of one attempt of an operation.
record TracedAttempt(TraceSpan span, String traceparent, FrameConnection.ReplyHandler handler)
    implements FrameConnection.ReplyHandler {
  static TracedAttempt start(Operation operation, FrameConnection.ReplyHandler handler) {
    TraceSpan span = operation.span.call("shard " + operation.name.toLowerCase(Locale.ROOT));
    span.set("halcyon.shard", operation.shard);
    span.set("halcyon.node", operation.targetNode);

    return new TracedAttempt(span, span.traceparent(), handler);
  }

  @Override
  public void reply(byte[] body) {
    span.end();
    handler.reply(body);
  }

  @Override
  public long onOverdue() {
    return handler.onOverdue();
  }

  @Override
  public int graceMillis() {
    return handler.graceMillis();
  }

  @Override
  public void failed(Failure failure, boolean sent) {
    span.end(failure);
    handler.failed(failure, sent);
  }
}
