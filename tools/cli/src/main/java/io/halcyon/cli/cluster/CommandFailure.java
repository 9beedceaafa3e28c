package io.halcyon.cli.cluster;

/// Thrown when a command fails. The message gives the cause and a remedy.
final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  CommandFailure(String message) {
    super(message);
  }
}
