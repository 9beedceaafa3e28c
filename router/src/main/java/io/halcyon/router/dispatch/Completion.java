package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.room.Share;
import io.halcyon.rpc.trace.TraceSpan;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Receives the end of an operation: exactly one call, on an event loop or on the caller's thread,
/// so it must not block.
public interface Completion {
  /// @param body the answer's body; owned by the receiver
  void ok(byte[] body);

  void failed(Failure failure);

  /// Returns the span of the request.
  default TraceSpan span() {
    return TraceSpan.NONE;
  }

  /// Returns whether anybody still waits; if not, no further try is made.
  default boolean wanted() {
    return true;
  }

  /// Returns what holds the room for a large answer, which only a read may have; null if there is
  /// to be no waiting for that.
  default @Nullable Share share() {
    return null;
  }

  /// Returns the completion of a part of this one's work: it has the same share, and is wanted as
  /// long as this one is.
  default Completion part(Consumer<byte[]> answered, Consumer<Failure> refused) {
    Completion whole = this;
    return new Completion() {
      @Override
      public void ok(byte[] body) {
        answered.accept(body);
      }

      @Override
      public void failed(Failure failure) {
        refused.accept(failure);
      }

      @Override
      public TraceSpan span() {
        return whole.span();
      }

      @Override
      public boolean wanted() {
        return whole.wanted();
      }

      @Override
      public @Nullable Share share() {
        return whole.share();
      }
    };
  }
}
