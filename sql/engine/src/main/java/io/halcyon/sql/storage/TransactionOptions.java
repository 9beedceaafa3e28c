package io.halcyon.sql.storage;

/// What holds for a whole attempt of a transaction. The session states it when the transaction
/// begins, and each part of the engine derives its own policy from it.
///
/// @param retry whether an earlier attempt has failed for a conflict
public record TransactionOptions(TransactionMode mode, Scope scope, boolean retry) {
  /// What a transaction covers.
  public enum Scope {
    /// One statement, after which it commits. Only such a statement may write blindly or run as a
    /// job.
    AUTOCOMMIT,

    /// The statements of one message, or of the routines that they call.
    IMPLICIT,

    /// All statements until the client ends it.
    EXPLICIT,

    /// Work that the engine does for itself, or reads at a snapshot that it has chosen.
    INTERNAL
  }

  /// Returns the options of a first attempt.
  public static TransactionOptions of(TransactionMode mode, Scope scope) {
    return new TransactionOptions(mode, scope, false);
  }

  public boolean isAutocommit() {
    return scope == Scope.AUTOCOMMIT;
  }

  /// Returns whether the transaction ends with its message, as an autocommit statement's does too.
  public boolean isImplicit() {
    return scope == Scope.AUTOCOMMIT || scope == Scope.IMPLICIT;
  }

  public boolean isExplicit() {
    return scope == Scope.EXPLICIT;
  }

  /// Returns whether each statement takes a new snapshot (`READ COMMITTED`).
  public boolean hasSnapshotPerStatement() {
    return mode.isolation() == TransactionMode.Isolation.READ_COMMITTED && mode.readAt() == null;
  }

  public TransactionOptions withMode(TransactionMode other) {
    return new TransactionOptions(other, scope, retry);
  }

  /// Returns the options of this transaction once it has more than one statement.
  public TransactionOptions withSeveralStatements() {
    return isAutocommit() ? withScope(Scope.IMPLICIT) : this;
  }

  public TransactionOptions withScope(Scope other) {
    return new TransactionOptions(mode, other, retry);
  }
}
