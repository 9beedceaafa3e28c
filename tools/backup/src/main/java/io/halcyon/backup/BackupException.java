package io.halcyon.backup;

/// A backup that is damaged, unfinished or does not fit, or a target that must not be written to.
/// The message says what to do.
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public BackupException(String message) {
    super(message);
  }

  public BackupException(String message, Throwable cause) {
    super(message, cause);
  }
}
