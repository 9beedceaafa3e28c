package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.trace.TraceSpan;

/// Receives the answer of an operation, exactly once, on any thread.
public interface Reply {
  void ok(byte[] body);

  void fail(Failure failure);

  /// Takes room for the answer of a read, of so many bytes in all, before that is kept or given.
  ///
  /// @return false if there is none: that was the answer
  default boolean reserve(long bytes) {
    return true;
  }

  /// Returns the span of the request.
  default TraceSpan span() {
    return TraceSpan.NONE;
  }
}
