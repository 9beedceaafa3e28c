package io.halcyon.rpc;

import io.halcyon.core.wire.OpRequest;

/// Serves the operations of one stream. {@link FrameServer} asks its factory for one per stream.
///
/// Except for {@link #hlc}, all methods are called by the stream's event loop, one at a time, and
/// must not block.
public interface FrameHandler {
  /// Serves one operation. The result goes to `responder`, now or later, from any thread.
  ///
  /// The request's buffer is the received frame. All operations of the frame share it, it is
  /// immutable, and it stays in memory as long as it is referenced.
  void handle(OpRequest request, Responder responder);

  /// Called after the last operation of each frame, so that the handler can flush the work that it
  /// has batched.
  void frameEnd();

  /// Returns the HLC to send with the next response frame; 0 for none. Called just before the frame
  /// is sent, after all its responses are complete.
  long hlc();

  /// Merges a frame's HLC before its operations are handled.
  ///
  /// @return false if the HLC is too far ahead; all operations of the frame then fail with
  ///   `ClockSkew` without being handled
  boolean mergeHlc(long hlc);

  /// Called once when the stream has ended for any reason. Later responses are dropped.
  default void closed() {}

  /// Creates the handler of each new stream.
  @FunctionalInterface
  interface Factory {
    FrameHandler open();
  }
}
