package io.halcyon.router.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.WatchResponse;
import org.jspecify.annotations.Nullable;

/// The client's end of a watch. Called by the watch's event loop only.
public interface WatchSink {
  /// Returns whether the client takes more without buffering.
  boolean ready();

  /// Returns why the client may be told nothing any more; null as long as he may.
  default @Nullable Failure refusal() {
    return null;
  }

  void send(WatchResponse message);

  void end(Failure failure);

  /// Returns whether it is the router's own, which waits for no room: those who hold room may be
  /// waiting for it, as for an index that is being built.
  default boolean isInternal() {
    return false;
  }
}
