package io.halcyon.raftstorage.transport;

import io.halcyon.core.id.Incarnation;

/// Hears what the transport learns about peers. Called on event loops: must not block.
public interface PeerListener extends ConnectionWatcher {
  /// Returns whether connections with `peer` are welcome; asked once in every handshake.
  default boolean admits(Incarnation peer) {
    return true;
  }

  /// Takes a peer's clock reading, before anything else of the frame that carried it is processed.
  ///
  /// @return false if the reading is refused: the frame is then not processed and its connection is
  ///   closed
  boolean heard(Incarnation from, long hlc);

  /// Returns whether this node's clock has a head start that its peers are not to follow; asked for
  /// each frame.
  default boolean hasHeadStart() {
    return false;
  }

  /// Takes the reading of a clock with a head start, in place of {@link #heard}.
  default void heardAhead(Incarnation from, long hlc) {}
}
