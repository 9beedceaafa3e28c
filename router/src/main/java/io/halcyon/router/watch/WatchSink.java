package io.halcyon.router.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.WatchResponse;
import org.jspecify.annotations.Nullable;

/// The consumer of a watch's messages. Called only by the watch's event loop.
public interface WatchSink {
  /// Returns whether the client can accept another message without buffering.
  boolean ready();

  /// Returns why the client may no longer receive events; null while it may.
  default @Nullable Failure refusal() {
    return null;
  }

  void send(WatchResponse message);

  void end(Failure failure);

  /// Returns whether the watch is internal to the router. An internal watch never waits for memory,
  /// because the requests that hold memory may be waiting for it, for example during an index
  /// build.
  default boolean isInternal() {
    return false;
  }
}
