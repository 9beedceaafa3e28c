package io.halcyon.sql.engine.session;

/// The kind of transaction that an engine session is in. A transition returns the next state, and
/// throws {@link IllegalStateException} if the table has no entry for it.
///
/// | event | Idle | Implicit | Autocommit | Explicit |
/// |---|---|---|---|---|
/// | `begin(true)` | Implicit | Implicit | Autocommit | Implicit |
/// | `begin(false)` | Explicit | Explicit | Explicit | Explicit |
/// | `markAutocommit` | | Autocommit | | |
/// | `expectLastStatement` | | Implicit | Autocommit, last statement due | Explicit |
/// | `startStatement(false)` | Idle | Implicit | Autocommit | Explicit |
/// | `startStatement(true)` | Idle | Implicit | Implicit | Explicit |
/// | `end` | Idle | Idle | Idle | Idle |
///
/// The storage transaction is begun lazily, by the first statement that needs it. The states are
/// immutable and shared, so a transition allocates nothing.
sealed interface TransactionState {
  /// No transaction has begun.
  ///
  /// @param isImplicit whether the previous transaction was implicit. It applies to the statements
  ///   of a function that is called while a statement is bound outside any transaction.
  record Idle(boolean isImplicit) implements TransactionState {
    private static final Idle AFTER_IMPLICIT = new Idle(true);
    private static final Idle AFTER_EXPLICIT = new Idle(false);
  }

  /// The transaction covers the statements of one message, or of a routine that it calls.
  record Implicit() implements TransactionState {
    private static final Implicit INSTANCE = new Implicit();
  }

  /// The transaction is implicit, has one statement, and commits if that succeeds. Only here may a
  /// statement write blindly or run as a job.
  ///
  /// @param lastStatementDue whether the next statement is that one, and not a query that evaluates
  ///   its arguments
  record Autocommit(boolean lastStatementDue) implements TransactionState {
    private static final Autocommit RUNNING = new Autocommit(false);
    private static final Autocommit LAST_STATEMENT_DUE = new Autocommit(true);
  }

  /// The transaction lasts until the client ends it.
  record Explicit() implements TransactionState {
    private static final Explicit INSTANCE = new Explicit();
  }

  /// Returns the state of a new session.
  static TransactionState initial() {
    return Idle.AFTER_EXPLICIT;
  }

  default boolean hasBegun() {
    return !(this instanceof Idle);
  }

  default boolean isImplicit() {
    return !(this instanceof Explicit);
  }

  default boolean isAutocommit() {
    return this instanceof Autocommit;
  }

  /// Begins a transaction, or changes the kind or the mode of the current one.
  default TransactionState begin(boolean implicit) {
    if (!implicit) {
      return Explicit.INSTANCE;
    }
    return isAutocommit() ? this : Implicit.INSTANCE;
  }

  /// Declares that the implicit transaction that has just begun has only one statement.
  default TransactionState markAutocommit() {
    return switch (this) {
      case Implicit _ -> Autocommit.RUNNING;
      case Idle _, Autocommit _, Explicit _ -> throw illegal("markAutocommit");
    };
  }

  /// Declares that the commit follows the next statement. This has no effect if a function in the
  /// statement's arguments has used the transaction.
  default TransactionState expectLastStatement() {
    return switch (this) {
      case Autocommit _ -> Autocommit.LAST_STATEMENT_DUE;
      case Implicit _, Explicit _ -> this;
      case Idle _ -> throw illegal("expectLastStatement");
    };
  }

  /// Starts a statement.
  ///
  /// @param nested whether a function runs it, which gives the transaction a second statement
  default TransactionState startStatement(boolean nested) {
    if (!isAutocommit()) {
      return this;
    }
    return nested ? Implicit.INSTANCE : Autocommit.RUNNING;
  }

  /// Ends the transaction, if one has begun.
  default TransactionState end() {
    return isImplicit() ? Idle.AFTER_IMPLICIT : Idle.AFTER_EXPLICIT;
  }

  private IllegalStateException illegal(String event) {
    return new IllegalStateException("%s is not allowed in state %s".formatted(event, this));
  }
}
