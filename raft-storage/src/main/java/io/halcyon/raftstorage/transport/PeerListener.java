package io.halcyon.raftstorage.transport;

import io.halcyon.core.id.Incarnation;
import org.jspecify.annotations.Nullable;

/// Callbacks for peer handshakes and clock gossip. They run on event loops, and must not block.
public interface PeerListener extends ConnectionWatcher {
  /// Returns whether to accept connections with `peer`. Called once per handshake.
  default boolean admits(Incarnation peer) {
    return true;
  }

  /// Receives a peer's clock reading, before the rest of its frame is processed.
  ///
  /// @return false to refuse the reading, which drops the frame and closes its connection
  boolean onClock(Incarnation from, long hlc);

  /// Returns the report to attach to a frame's clock reading, or null. Called after the clock was
  /// read.
  default @Nullable PeerMessage clockReport() {
    return null;
  }

  /// Receives a peer's {@link #clockReport}, with the reading that preceded it.
  ///
  /// @return false if the report is malformed, which closes the connection
  default boolean onClockReport(Incarnation from, long hlc, byte[] report) {
    return true;
  }
}
