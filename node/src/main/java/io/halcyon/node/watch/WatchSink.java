package io.halcyon.node.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.proto.v1.WatchResponse;

/// Where a watch's changes go. Calls come on background threads; but for {@link #fail}, one at a
/// time.
public interface WatchSink {
  /// Returns whether another message may be sent without piling up.
  boolean ready();

  /// Names what is to be called when it is {@link #ready} again; once, before all else.
  void whenReady(Runnable then);

  void send(WatchResponse message);

  /// Ends the watch; the receiver may resume from the last resolved timestamp.
  void fail(Failure failure);
}
