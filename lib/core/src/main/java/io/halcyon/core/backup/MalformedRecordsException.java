package io.halcyon.core.backup;

/// Thrown when bytes do not follow the backup record format.
public final class MalformedRecordsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedRecordsException(String message) {
    super(message);
  }
}
