package io.halcyon.raftstorage.entry;

/// Thrown for bytes that do not follow the entry layout. The log is damaged or its writer is
/// faulty, so no part of the entry may be applied.
public final class MalformedEntryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MalformedEntryException(String message) {
    super(message);
  }
}
