package io.halcyon.sql.audit;

import io.halcyon.core.failure.SqlState;

/// How an audited action ended. It has no error message, because a message may quote a secret.
///
/// @param code the SQLSTATE or the name of the gRPC status; empty if there is none
public record AuditOutcome(Kind kind, String code) {
  public static final AuditOutcome SUCCEEDED = new AuditOutcome(Kind.SUCCEEDED, "");
  public static final AuditOutcome ROLLED_BACK = new AuditOutcome(Kind.ROLLED_BACK, "");
  public static final AuditOutcome INTERRUPTED = new AuditOutcome(Kind.INTERRUPTED, "");
  public static final AuditOutcome UNKNOWN = new AuditOutcome(Kind.UNKNOWN, "");

  public enum Kind {
    /// The action has taken effect; in a transaction, that has committed.
    SUCCEEDED,
    /// The user was not authenticated, or lacks a privilege.
    REFUSED,
    FAILED,
    /// The statement succeeded, but its transaction or savepoint was rolled back.
    ROLLED_BACK,
    /// A job was paused or cancelled, or has passed to another router.
    INTERRUPTED,
    /// The action may or may not have taken effect.
    UNKNOWN
  }

  /// Returns the outcome of an action that ended with an error.
  public static AuditOutcome ofSqlState(String sqlState) {
    return new AuditOutcome(
        switch (sqlState) {
          case SqlState.INSUFFICIENT_PRIVILEGE,
              SqlState.INVALID_AUTHORIZATION,
              SqlState.INVALID_PASSWORD ->
              Kind.REFUSED;
          case SqlState.STATEMENT_COMPLETION_UNKNOWN -> Kind.UNKNOWN;
          default -> Kind.FAILED;
        },
        sqlState);
  }
}
