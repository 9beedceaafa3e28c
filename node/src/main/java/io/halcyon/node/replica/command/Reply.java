package io.halcyon.node.replica.command;

import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.trace.TraceSpan;

/// Receives the response of an operation, exactly once, on any thread.
public interface Reply {
  void ok(byte[] body);

  void fail(Failure failure);

  /// Reserves memory for a read's response, before that is buffered or sent. `bytes` is the total
  /// size.
  ///
  /// @return false if no memory is available; the operation has then been failed
  default boolean reserve(long bytes) {
    return true;
  }

  /// Returns whether no response can reach the caller any more.
  default boolean isAbandoned() {
    return false;
  }

  /// Returns the span of the request.
  default TraceSpan span() {
    return TraceSpan.NONE;
  }
}
