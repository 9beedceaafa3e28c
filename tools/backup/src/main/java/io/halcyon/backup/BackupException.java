package io.halcyon.backup;

/// Thrown when a backup is corrupt, incomplete or incompatible, or a target must not be written to.
/// The message suggests a remedy.
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public BackupException(String message) {
    super(message);
  }

  public BackupException(String message, Throwable cause) {
    super(message, cause);
  }
}
