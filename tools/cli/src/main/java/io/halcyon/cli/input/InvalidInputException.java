package io.halcyon.cli.input;

import java.io.IOException;

/// Thrown when a line of the input is invalid. The message gives the line number and the cause.
public final class InvalidInputException extends IOException {
  private static final long serialVersionUID = 1L;

  /// @param line counted from 1
  public InvalidInputException(long line, String problem) {
    super("line " + line + ": " + problem);
  }
}
