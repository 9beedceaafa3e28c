package io.halcyon.router.dispatch;

import io.halcyon.core.wire.OpKind;
import io.halcyon.rpc.FrameConnection;

/// A connection to one node; in production it is backed by `FrameConnection`.
///
/// The handler is called exactly once, on an event loop, no later than the deadline.
@FunctionalInterface
public interface NodeLink {
  void send(
      OpKind kind,
      int shard,
      long epoch,
      int deadlineMillis,
      byte[] body,
      int offset,
      int length,
      FrameConnection.ReplyHandler handler);
}
