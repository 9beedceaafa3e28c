package io.halcyon.verify.database;

import io.halcyon.client.SqlException;

/// A result that no correct database returns: a value that no client can have written, or an
/// unjustified error.
public final class WrongAnswerException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int SHOWN_MAX = 80;

  public WrongAnswerException(String key, String value) {
    super(
        "key %s holds %d characters that nobody wrote: %s"
            .formatted(
                key, value.length(), value.substring(0, Math.min(value.length(), SHOWN_MAX))));
  }

  public WrongAnswerException(String contradiction) {
    super(contradiction);
  }

  WrongAnswerException(SqlException refusal) {
    super("a statement was refused without a reason: " + refusal.getMessage(), refusal);
  }
}
