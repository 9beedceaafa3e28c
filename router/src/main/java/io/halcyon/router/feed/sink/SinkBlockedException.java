package io.halcyon.router.feed.sink;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Thrown when a sink cannot accept writes now, but may after it is reopened. No change was
/// skipped.
public final class SinkBlockedException extends IOException {
  private static final long serialVersionUID = 1L;

  /// The reason why the sink is blocked.
  public enum Reason {
    /// The sink does not respond.
    UNAVAILABLE,
    /// An operator has to raise a limit of the sink.
    TOO_LARGE,
    /// The sink refuses the settings or the writer.
    REFUSED
  }

  private final Reason reason;
  private final String summary;

  SinkBlockedException(Reason reason, String message, String summary, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
    this.summary = summary;
  }

  public Reason reason() {
    return reason;
  }

  /// Returns a message that quotes neither a row nor a setting, and so may be stored.
  public String summary() {
    return summary;
  }
}
