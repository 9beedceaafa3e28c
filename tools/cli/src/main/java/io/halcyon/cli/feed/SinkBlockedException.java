package io.halcyon.cli.feed;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A sink cannot take the feed now, but may when it is opened again. Nothing was skipped.
final class SinkBlockedException extends IOException {
  private static final long serialVersionUID = 1L;

  /// What the feed would wait for.
  enum Reason {
    /// The sink does not answer.
    UNAVAILABLE,
    /// An operator has to raise a limit of the sink.
    TOO_LARGE
  }

  private final Reason reason;

  SinkBlockedException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  Reason reason() {
    return reason;
  }
}
