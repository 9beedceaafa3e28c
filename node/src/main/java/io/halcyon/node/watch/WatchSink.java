package io.halcyon.node.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.WatchResponse;

/// Receives a watch's changes. Called on background threads; one call at a time, except for {@link
/// #fail}.
public interface WatchSink {
  /// Returns whether another message may be sent without piling up.
  boolean ready();

  /// Sets the callback for when the sink becomes {@link #ready} again. Called once, before any
  /// other method.
  void whenReady(Runnable then);

  void send(WatchResponse message);

  /// Ends the watch; the receiver may resume from the last resolved timestamp.
  void fail(Failure failure);
}
