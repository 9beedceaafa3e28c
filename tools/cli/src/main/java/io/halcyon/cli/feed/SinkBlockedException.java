package io.halcyon.cli.feed;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Thrown when a sink cannot accept writes now, but may after it is reopened. No change was
/// skipped.
final class SinkBlockedException extends IOException {
  private static final long serialVersionUID = 1L;

  /// The reason why the sink is blocked.
  enum Reason {
    /// The sink does not respond.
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
