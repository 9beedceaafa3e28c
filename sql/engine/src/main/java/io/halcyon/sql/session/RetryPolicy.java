package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.RetryControl;
import io.halcyon.sql.storage.TransactionMode;
import java.util.Set;

/// Decides whether work that has failed runs again: an autocommit statement by a retry ({@link
/// AutocommitRetryLoop}), and a longer transaction by a replay ({@link TransactionReplay}). Owned
/// by the session's thread.
final class RetryPolicy {
  /// What an error says about the attempt that it has ended.
  enum Cause {
    /// The attempt has lost to another transaction, and a new one may succeed.
    CONFLICT,
    /// The statement was cancelled, or lacked a lock, memory or a shard. It need not fail again.
    INTERRUPTION,
    /// The error follows from the statement and the data, and is a result like any other.
    RESULT
  }

  /// The most replays of one transaction. Each loses to a transaction that has made progress.
  private static final int REPLAYS_MAX = 100;

  /// All replays of a transaction repeat at most this multiple of its steps, and a few more, which
  /// let a short transaction outlast heavy contention.
  private static final int REPEATED_STEPS_FACTOR = 5;

  private static final int REPEATED_STEPS_EXTRA = 500;

  /// The most retries of a statement after failures other than contention. After contention it is
  /// retried until it succeeds, times out or is cancelled.
  private static final int OTHER_RETRIES_MAX = 10;

  private static final Set<String> INTERRUPTING_CLASSES =
      Set.of("08", "40", "53", "57", "58", "XX");

  private static final Set<String> INTERRUPTING_STATES =
      Set.of(
          SqlState.LOCK_NOT_AVAILABLE,
          SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
          SqlState.TRANSACTION_TIMEOUT);

  private final RetryControl engine;
  private final SessionStatistics statistics;
  private final Timeouts timeouts;
  private final RecordedInputs inputs;

  RetryPolicy(
      RetryControl engine, SessionStatistics statistics, Timeouts timeouts, RecordedInputs inputs) {
    this.engine = engine;
    this.statistics = statistics;
    this.timeouts = timeouts;
    this.inputs = inputs;
  }

  /// Classifies an error by its origin: one that a function has raised is no interruption, whatever
  /// its SQLSTATE.
  ///
  /// @param ownLockOrder whether the router has chosen the order of the locks, as it does for an
  ///   autocommit statement, a commit and a replay. A deadlock between the client's own statements
  ///   is reported, as in PostgreSQL.
  static Cause causeOf(SqlError error, boolean ownLockOrder) {
    String state = error.sqlState();
    if (state.equals(SqlState.SERIALIZATION_FAILURE)
        || (state.equals(SqlState.DEADLOCK_DETECTED) && ownLockOrder)) {
      return Cause.CONFLICT;
    }
    boolean interrupts =
        INTERRUPTING_STATES.contains(state) || INTERRUPTING_CLASSES.contains(state.substring(0, 2));
    return interrupts && !error.isRaised() ? Cause.INTERRUPTION : Cause.RESULT;
  }

  /// An implicit transaction, such as a `COPY`, is replayed under `REPEATABLE READ` too, because
  /// its client expects of it what it expects of an autocommit statement.
  static boolean isReplayable(TransactionMode mode, SessionState state) {
    return !mode.readOnly()
        && switch (mode.isolation()) {
          case SERIALIZABLE -> true;
          case SNAPSHOT -> !state.isInTransactionBlock();
          case READ_COMMITTED -> false;
        };
  }

  /// Returns whether a transaction may be replayed once more.
  ///
  /// @param repeatedSteps how many steps its replays have repeated so far
  static boolean allowsReplay(int steps, int replays, long repeatedSteps) {
    return replays < REPLAYS_MAX
        && repeatedSteps + steps <= (long) REPEATED_STEPS_FACTOR * steps + REPEATED_STEPS_EXTRA;
  }

  /// Prepares a replay of a transaction that has been restarted.
  ///
  /// @param attempt the number of earlier replays for the same step
  void beforeReplay(SqlError conflict, int attempt) {
    statistics.replayed(conflict);
    timeouts.backOff(attempt);
  }

  /// Starts counting the retries of a statement.
  Retries beginStatement() {
    return new Retries();
  }

  /// The retries of one statement.
  final class Retries {
    private final long effectsBefore = inputs.unrepeatableEffects();
    private int attempt;
    private int otherRetries;

    /// Returns whether the statement has done nothing that must not happen twice.
    boolean isRepeatable() {
      return inputs.unrepeatableEffects() == effectsBefore;
    }

    /// Prepares a retry after an error, and returns true; or returns false if there is to be none.
    ///
    /// @param rollBack ends the attempt that has failed
    boolean tryRetry(SqlError error, Runnable rollBack) {
      otherRetries += engine.hasLostToContention() ? 0 : 1;
      if (causeOf(error, true) != Cause.CONFLICT
          || otherRetries > OTHER_RETRIES_MAX
          || !engine.revertAdvisoryLocks()) {
        return false;
      }
      statistics.retried(error);
      rollBack.run();
      timeouts.backOff(attempt++);
      return true;
    }
  }
}
