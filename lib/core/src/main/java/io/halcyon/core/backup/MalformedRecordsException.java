package io.halcyon.core.backup;

/// Bytes that do not follow the layout of records.
public final class MalformedRecordsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedRecordsException(String message) {
    super(message);
  }
}
