package io.halcyon.rpc;

import io.halcyon.core.wire.FrameWriter;
import io.halcyon.core.wire.OpKind;
import org.jspecify.annotations.Nullable;

/// One operation in flight on a client connection. The mutable fields are owned by the event loop.
final class ClientOperation {
  private static final byte[] NONE = {};

  final OpKind kind;
  final int bytes;

  final FrameConnection.ReplyHandler handler;

  /// The guard of the served call that has sent the operation; the handler runs under it.
  final CallGuard guard = CallGuard.current();

  private final int shard;
  private final long epoch;
  private final int offset;
  private byte[] body;

  long deadlineNanos;
  long id;
  boolean sent;

  /// The stream on which it was sent.
  @Nullable Object stream;

  boolean done;

  ClientOperation(
      OpKind kind,
      int shard,
      long epoch,
      long deadlineNanos,
      byte[] body,
      int offset,
      int bytes,
      FrameConnection.ReplyHandler handler) {
    this.kind = kind;
    this.shard = shard;
    this.epoch = epoch;
    this.deadlineNanos = deadlineNanos;
    this.body = body;
    this.offset = offset;
    this.bytes = bytes;
    this.handler = handler;
  }

  void writeTo(FrameWriter writer, int remainingMillis) {
    String traceparent = handler.traceparent();
    if (!traceparent.isEmpty()) {
      writer.traceContext(traceparent);
    }
    int millis = (int) Math.min(Integer.MAX_VALUE, (long) remainingMillis + handler.graceMillis());
    writer.request(id, kind, shard, epoch, millis, body, offset, bytes);
    sent = true;
    body = NONE; // the caller retries, and has its own reference to the body
  }
}
