package io.halcyon.rpc;

import io.halcyon.core.failure.Failure;

/// Receives the response to one operation. Any thread may respond, once. If two responses race (a
/// result and a deadline), the first wins and the other is dropped.
public interface Responder {
  /// Responds with a result body. The stream takes ownership of the array.
  void ok(byte[] body);

  void fail(Failure failure);

  /// Reserves memory for a response of this total size, before the response is buffered or sent.
  /// Use it only for operations that are safe to retry.
  ///
  /// @return false if the memory is not available; the operation has then failed with `Overloaded`
  boolean reserve(long bytes);

  /// Returns whether the caller's stream has ended, so that no response can reach it.
  default boolean isAbandoned() {
    return false;
  }
}
