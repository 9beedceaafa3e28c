package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.trace.TraceSpan;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The callback for an operation's result. It is called exactly once, on an event loop or on the
/// caller's thread, so it must not block.
public interface Completion {
  /// @param body the response body; owned by the receiver
  void ok(byte[] body);

  void failed(Failure failure);

  /// Returns the span of the request.
  default TraceSpan span() {
    return TraceSpan.NONE;
  }

  /// Returns whether the caller still waits for the result. If not, the operation is not retried.
  default boolean isWanted() {
    return true;
  }

  /// Returns whether the caller would send the request again if it timed out now. Asked only of an
  /// operation with a {@link Operation#renewDeadlineBy renewable deadline}, when that is near.
  default boolean isStillAwaited() {
    return false;
  }

  /// Returns the memory reservation for a large response, which only a read may have; null if the
  /// operation must not wait for memory.
  default @Nullable MessageReservation reservation() {
    return null;
  }

  /// Returns a completion for a sub-request. It shares this completion's reservation and is wanted
  /// as long as this one is.
  default Completion forSubRequest(Consumer<byte[]> answered, Consumer<Failure> refused) {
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
      public boolean isWanted() {
        return whole.isWanted();
      }

      @Override
      public @Nullable MessageReservation reservation() {
        return whole.reservation();
      }
    };
  }
}
