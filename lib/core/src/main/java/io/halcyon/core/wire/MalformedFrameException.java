package io.halcyon.core.wire;

/// Thrown when a frame does not follow the format. The peer is faulty or hostile, so the stream is
/// closed.
public final class MalformedFrameException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedFrameException(String message) {
    super(message);
  }
}
