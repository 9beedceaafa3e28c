package io.halcyon.router.feed.sink;

import java.io.IOException;

/// Thrown when a sink holds another feed or has lost its position, so that no retry can help.
public final class SinkMismatchException extends IOException {
  private static final long serialVersionUID = 1L;

  SinkMismatchException(String message) {
    super(message);
  }
}
