package io.halcyon.txn.coordinator;

import org.jspecify.annotations.Nullable;

/// Where a transaction stands towards its session. Each transition returns the next state, and
/// throws an `IllegalStateException` unless the table lists it.
///
/// | state | `beginCommand` | `beginCommit` | `completeCommand` | `fail` | `restart` | `end` |
/// |---|---|---|---|---|---|---|
/// | `Open` | `Running` | | | `Failed` | | `Ended` |
/// | `Running` | | `Committing`, without a failure | `Open`, or `Failed` with a failure | has a failure | has none | `Ended` |
/// | `Committing` | | | `Failed`, with a failure | has a failure | | `Ended` |
/// | `Failed` | `Running` | | | `Failed` | | `Ended` |
/// | `Ended` | | | | `Ended` | | `Ended` |
sealed interface CoordinatorState {
  /// The session may send any command.
  enum Open implements CoordinatorState {
    INSTANCE
  }

  /// A command other than the commit is in progress.
  ///
  /// @param failure the conflict that the attempt has met before or during the command, if any
  record Running(@Nullable Conflict failure) implements CoordinatorState {
    private static final Running WITHOUT_FAILURE = new Running(null);
  }

  /// The commit is in progress.
  ///
  /// @param failure the conflict that the commit has met, or that a heartbeat has reported
  record Committing(CommitTask task, @Nullable Conflict failure) implements CoordinatorState {}

  /// The attempt cannot commit. The session must restart or roll back.
  record Failed(Conflict failure) implements CoordinatorState {}

  /// The transaction is over. Its intents and locks may still be cleaned up in the background.
  enum Ended implements CoordinatorState {
    /// A command or a limit of the lifetime has ended it.
    NORMALLY,
    /// The idle timeout has ended it, which the session learns from its next command.
    WHILE_IDLE
  }

  /// Returns why the attempt cannot commit; null if it still can, or the transaction has ended.
  default @Nullable Conflict failure() {
    return null;
  }

  /// Returns whether a command is in progress.
  default boolean isBusy() {
    return this instanceof Running || this instanceof Committing;
  }

  default CoordinatorState beginCommand() {
    return switch (this) {
      case Open _ -> Running.WITHOUT_FAILURE;
      case Failed(Conflict failure) -> new Running(failure);
      case Running _, Committing _, Ended _ -> throw illegal("begin a command");
    };
  }

  /// Makes the command in progress a commit.
  default CoordinatorState beginCommit(CommitTask task) {
    if (!(this instanceof Running) || failure() != null) {
      throw illegal("commit");
    }
    return new Committing(task, null);
  }

  /// Completes a command that does not end the transaction.
  default CoordinatorState completeCommand() {
    Conflict failure = failure();
    if (isBusy() && failure != null) {
      return new Failed(failure);
    }
    if (!(this instanceof Running)) {
      throw illegal("complete a command");
    }
    return Open.INSTANCE;
  }

  /// Records a conflict of the attempt, in place of an earlier one.
  default CoordinatorState fail(Conflict conflict) {
    return switch (this) {
      case Open _, Failed _ -> new Failed(conflict);
      case Running _ -> new Running(conflict);
      case Committing(CommitTask task, _) -> new Committing(task, conflict);
      // The response to a heartbeat or to a deadlock victim's release may come after the end.
      case Ended _ -> this;
    };
  }

  /// Begins the next attempt, as the command in progress.
  default CoordinatorState restart() {
    if (!(this instanceof Running)) {
      throw illegal("restart");
    }
    return Running.WITHOUT_FAILURE;
  }

  /// Ends the transaction. An ambiguous commit ends it again when its outcome is known.
  default CoordinatorState end(Ended how) {
    if (how == Ended.WHILE_IDLE && isBusy()) {
      throw illegal("time out as idle");
    }
    return this instanceof Ended ? this : how;
  }

  private IllegalStateException illegal(String transition) {
    return new IllegalStateException(
        "a transaction cannot " + transition + " in the state " + getClass().getSimpleName());
  }
}
