package io.halcyon.cli.input;

import java.io.IOException;

/// A line of the input cannot be understood. The message names the line and the cause.
public final class InvalidInputException extends IOException {
  private static final long serialVersionUID = 1L;

  /// @param line counted from 1
  public InvalidInputException(long line, String problem) {
    super("line " + line + ": " + problem);
  }
}
