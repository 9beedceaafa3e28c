package io.halcyon.sql.session;

import io.halcyon.sql.storage.TransactionOptions.Scope;

/// The transaction state of a session. A transition returns the next state, and throws {@link
/// IllegalStateException} if the table has no entry for it. The engine keeps no such state machine:
/// it is told the transaction's {@link #scope}.
///
/// | event | IDLE | AUTOCOMMIT | IMPLICIT | EXPLICIT | FAILED |
/// |---|---|---|---|---|---|
/// | `beginAutocommit` | AUTOCOMMIT | | | | |
/// | `beginImplicit` | IMPLICIT | | | | |
/// | `beginExplicit` | EXPLICIT | EXPLICIT | EXPLICIT | | |
/// | `fail` | | | | FAILED | |
/// | `rollBackToSavepoint` | | | | EXPLICIT | EXPLICIT |
/// | `end` | | IDLE | IDLE | IDLE | IDLE |
public enum SessionState {
  /// No transaction is in progress.
  IDLE,

  /// The only statement of a message is running, in an implicit transaction that ends with it.
  AUTOCOMMIT,

  /// A statement has begun a transaction, which ends with the message or at the first error.
  IMPLICIT,

  /// `BEGIN` has begun a transaction, which lasts until `COMMIT` or `ROLLBACK`.
  EXPLICIT,

  /// A statement of an explicit transaction has failed. Only `ROLLBACK`, also to a savepoint, and
  /// `COMMIT` are accepted.
  FAILED;

  /// Returns whether the client has begun a transaction that it must end.
  public boolean isInTransactionBlock() {
    return this == EXPLICIT || this == FAILED;
  }

  /// Returns whether a transaction is in progress that ends with its message.
  public boolean isImplicit() {
    return this == AUTOCOMMIT || this == IMPLICIT;
  }

  /// Returns what the current transaction covers.
  Scope scope() {
    return switch (this) {
      case AUTOCOMMIT -> Scope.AUTOCOMMIT;
      case IMPLICIT -> Scope.IMPLICIT;
      case IDLE, EXPLICIT, FAILED -> Scope.EXPLICIT;
    };
  }

  SessionState beginAutocommit() {
    return transition(this == IDLE, "beginAutocommit", AUTOCOMMIT);
  }

  SessionState beginImplicit() {
    return transition(this == IDLE, "beginImplicit", IMPLICIT);
  }

  /// The earlier statements of an implicit transaction become part of the explicit one.
  SessionState beginExplicit() {
    return transition(!isInTransactionBlock(), "beginExplicit", EXPLICIT);
  }

  SessionState fail() {
    return transition(this == EXPLICIT, "fail", FAILED);
  }

  SessionState rollBackToSavepoint() {
    return transition(isInTransactionBlock(), "rollBackToSavepoint", EXPLICIT);
  }

  SessionState end() {
    return transition(this != IDLE, "end", IDLE);
  }

  private SessionState transition(boolean allowed, String event, SessionState next) {
    if (!allowed) {
      throw new IllegalStateException("%s is not allowed in state %s".formatted(event, this));
    }
    return next;
  }
}
