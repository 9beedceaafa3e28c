package io.halcyon.router.rpc;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.dispatch.Completion;
import io.halcyon.router.kv.KvRequestHandler;
import io.halcyon.rpc.FrameHandler;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.Responder;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.rpc.trace.Tracing;
import java.util.Locale;

/// Serves a client's batching stream: it submits each operation to the {@link KvRequestHandler} on
/// the stream's event loop.
final class PipelineHandler implements FrameHandler {
  private final KvRequestHandler kvHandler;
  private final KeyGuard guard;
  private final HlcExchange hlc;
  private final Tracing tracing;
  private volatile boolean closed;

  PipelineHandler(KvRequestHandler kvHandler, KeyGuard guard, HlcExchange hlc, Tracing tracing) {
    this.tracing = tracing;
    this.kvHandler = kvHandler;
    this.guard = guard;
    this.hlc = hlc;
  }

  @Override
  public void handle(OpRequest request, Responder responder) {
    TraceSpan span =
        tracing.enabled()
            ? tracing.request(
                "kv " + request.kind().name().toLowerCase(Locale.ROOT), request.traceparent())
            : TraceSpan.NONE;
    kvHandler.submit(
        request,
        guard,
        new Completion() {
          @Override
          public void ok(byte[] body) {
            span.end();
            responder.ok(body);
          }

          @Override
          public void failed(Failure failure) {
            span.end(failure);
            responder.fail(failure);
          }

          @Override
          public TraceSpan span() {
            return span;
          }

          @Override
          public boolean isWanted() {
            return !closed;
          }
        });
  }

  @Override
  public void frameEnd() {}

  @Override
  public void closed() {
    closed = true;
  }

  @Override
  public long hlc() {
    return hlc.hlc();
  }

  @Override
  public boolean mergeHlc(long received) {
    return received == 0 || hlc.merge(received);
  }
}
