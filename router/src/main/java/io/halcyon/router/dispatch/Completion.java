package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.room.Share;
import org.jspecify.annotations.Nullable;

/// Receives the end of an operation: exactly one call, on an event loop or on the caller's thread,
/// so it must not block.
public interface Completion {
  /// @param body the answer's body; owned by the receiver
  void ok(byte[] body);

  void failed(Failure failure);

  /// Returns whether anybody still waits; if not, no further try is made.
  default boolean wanted() {
    return true;
  }

  /// Returns what holds the room for a large answer, which only a read may have; null if there is
  /// to be no waiting for that.
  default @Nullable Share share() {
    return null;
  }
}
