package io.halcyon.sql.session;

/// The transaction state of a session, as its client sees it. A transition returns the next state,
/// and throws {@link IllegalStateException} if the table has no entry for it.
///
/// | event | IDLE | IMPLICIT | EXPLICIT | FAILED |
/// |---|---|---|---|---|
/// | `beginImplicit` | IMPLICIT | | | |
/// | `beginExplicit` | EXPLICIT | EXPLICIT | | |
/// | `fail` | | | FAILED | |
/// | `rollBackToSavepoint` | | | EXPLICIT | EXPLICIT |
/// | `end` | | IDLE | IDLE | IDLE |
public enum SessionState {
  /// No transaction is in progress.
  IDLE,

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
