package io.halcyon.core.key;

/// Thrown when a key column cannot be encoded or decoded.
public final class KeyCodecException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The cause of the failure.
  public enum Reason {
    /// The type cannot be part of a key.
    UNSUPPORTED_TYPE,
    /// The key would exceed the encoder's limit.
    TOO_LONG,
    /// The value is out of range for its type.
    OUT_OF_RANGE,
    /// The bytes to decode do not follow the layout: they are damaged, or of another type.
    MALFORMED
  }

  private final Reason reason;

  public KeyCodecException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
