package io.halcyon.sql.retry;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.retry.Restart.Locks;
import io.halcyon.sql.storage.TransactionMode;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides whether and how SQL runs again after an error. {@link Cause} is the table of its
/// decisions. docs/internals/replay.md#what-an-attempt-keeps lists what passes from one attempt to
/// the next. An instance counts the attempts of one {@link Unit}. Owned by the session's thread.
public final class RetryPolicy {
  private static final int UNLIMITED = Integer.MAX_VALUE;

  /// What runs again.
  public enum Unit {
    /// One statement of a `READ COMMITTED` transaction, which has neither written nor returned a
    /// row.
    STATEMENT,
    /// An autocommit statement. It has sent nothing, so that any new result will do.
    AUTOCOMMIT,
    /// A longer transaction, which must reproduce the results that it has sent.
    TRANSACTION
  }

  /// What an error says about the attempt that it has ended. The arguments are the most retries of
  /// each {@link Unit}, in their order, and the locks of the next attempt.
  public enum Cause {
    /// The statement cannot follow a row from its snapshot, but will find it at a new one.
    OUTDATED_SNAPSHOT(100, 10, 100, Locks.KEPT),
    /// It has lost to a transaction that has made progress. The locks that it keeps cannot stop it
    /// again.
    CONTENTION(0, UNLIMITED, 100, Locks.KEPT),
    /// It is the victim of a deadlock whose order of locks the router has chosen. With its locks it
    /// would form the same cycle again.
    DEADLOCK(0, UNLIMITED, 100, Locks.NONE),
    /// Any other serialization failure, which may never go away: a function can raise one.
    OTHER_CONFLICT(0, 10, 100, Locks.KEPT),
    /// It was cancelled, or lacked a lock, memory or a shard, or its client's own statements have
    /// deadlocked. That need not happen again, so a replay cannot reproduce it.
    INTERRUPTION(0, 0, 0, Locks.NONE),
    /// The error follows from the statement and the data, and is a result like any other.
    RESULT(0, 0, 0, Locks.NONE);

    private final int ofStatement;
    private final int ofAutocommit;
    private final int ofTransaction;
    private final Locks locks;

    Cause(int ofStatement, int ofAutocommit, int ofTransaction, Locks locks) {
      this.ofStatement = ofStatement;
      this.ofAutocommit = ofAutocommit;
      this.ofTransaction = ofTransaction;
      this.locks = locks;
    }

    private int retriesMax(Unit unit) {
      return switch (unit) {
        case STATEMENT -> ofStatement;
        case AUTOCOMMIT -> ofAutocommit;
        case TRANSACTION -> ofTransaction;
      };
    }

    /// Returns whether another attempt may succeed.
    public boolean isConflict() {
      return ofTransaction > 0;
    }
  }

  /// All replays of a transaction repeat at most this multiple of its steps, and a few more, which
  /// let a short transaction outlast heavy contention.
  private static final int REPEATED_STEPS_FACTOR = 5;

  private static final int REPEATED_STEPS_EXTRA = 500;

  /// Row locks do not help an attempt that has scanned a table, or has read rows that it does not
  /// write. Blocking the table's writers does, but delays them all. So it needs this many conflicts
  /// of scans, whose attempts have taken the time below.
  private static final int SCAN_CONFLICTS_MIN = 2;

  private static final Duration WASTED_TIME_MIN = Duration.ofSeconds(1);

  /// This many conflicts of any kind suffice too, however short the attempts were.
  private static final int CONFLICTS_MAX = 7;

  private static final Set<String> INTERRUPTING_CLASSES =
      Set.of("08", "40", "53", "57", "58", "XX");
  private static final Set<String> INTERRUPTING_STATES =
      Set.of(
          SqlState.LOCK_NOT_AVAILABLE,
          SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
          SqlState.TRANSACTION_TIMEOUT);

  private final Unit unit;
  private final RecordedInputs inputs;
  private final long effectsBefore;
  // Without those whose cause has no limit.
  private int retries;
  private long repeatedSteps;

  /// Begins to count, before the first attempt.
  public RetryPolicy(Unit unit, RecordedInputs inputs) {
    this.unit = unit;
    this.inputs = inputs;
    this.effectsBefore = inputs.unrepeatableEffects();
  }

  public Unit unit() {
    return unit;
  }

  /// Returns whether a transaction of several steps is worth recording. An implicit one, such as a
  /// `COPY`, is so under `REPEATABLE READ` too, because its client expects of it what it expects of
  /// an autocommit statement.
  public static boolean isReplayable(TransactionMode mode, boolean explicit) {
    return !mode.readOnly()
        && switch (mode.isolation()) {
          case SERIALIZABLE -> true;
          case SNAPSHOT -> !explicit;
          case READ_COMMITTED -> false;
        };
  }

  /// Returns whether an error can have a cause after which something runs again.
  public static boolean mayBeConflict(SqlError error) {
    return error.sqlState().equals(SqlState.SERIALIZATION_FAILURE)
        || error.sqlState().equals(SqlState.DEADLOCK_DETECTED);
  }

  /// Classifies an error by its origin: one that a function has raised is no interruption, whatever
  /// its SQLSTATE.
  ///
  /// @param committing whether the commit has failed. The router chooses the order of its locks, as
  ///   of those of an autocommit statement and of a replay.
  public Cause causeOf(SqlError error, Contention contention, boolean committing) {
    String state = error.sqlState();
    if (state.equals(SqlState.DEADLOCK_DETECTED)
        && (unit == Unit.AUTOCOMMIT || retries > 0 || committing)) {
      return error.isRaised() ? Cause.OTHER_CONFLICT : Cause.DEADLOCK;
    }
    if (error.origin() == SqlError.Origin.OUTDATED_SNAPSHOT) {
      return Cause.OUTDATED_SNAPSHOT;
    }
    if (state.equals(SqlState.SERIALIZATION_FAILURE)) {
      return contention.lastAttempt() ? Cause.CONTENTION : Cause.OTHER_CONFLICT;
    }
    return interrupts(state) && !error.isRaised() ? Cause.INTERRUPTION : Cause.RESULT;
  }

  /// Returns whether an SQLSTATE follows from the circumstances, not from the statement and the
  /// data.
  public static boolean interrupts(String state) {
    return INTERRUPTING_STATES.contains(state)
        || INTERRUPTING_CLASSES.contains(state.substring(0, 2));
  }

  /// Returns how the next attempt begins, and counts it; null if there is to be none.
  ///
  /// @param steps how many earlier steps it would repeat
  public @Nullable Restart decide(Cause cause, Contention contention, int steps) {
    int most = cause.retriesMax(unit);
    if (inputs.unrepeatableEffects() != effectsBefore
        || retries >= most
        || repeatedSteps + steps > (long) REPEATED_STEPS_FACTOR * steps + REPEATED_STEPS_EXTRA) {
      return null;
    }
    retries += most == UNLIMITED ? 0 : 1;
    return new Restart(isCostly(contention) ? Locks.WRITERS : cause.locks, unit != Unit.AUTOCOMMIT);
  }

  private static boolean isCostly(Contention contention) {
    return contention.mayBlockWriters()
        && (contention.conflicts() >= CONFLICTS_MAX
            || (contention.scanConflicts() >= SCAN_CONFLICTS_MIN
                && contention.wasted().compareTo(WASTED_TIME_MIN) >= 0));
  }

  /// Counts a step that a replay runs again.
  public void onRepeatedStep() {
    repeatedSteps++;
  }

  /// Returns how many retries count towards a limit.
  public int retries() {
    return retries;
  }
}
