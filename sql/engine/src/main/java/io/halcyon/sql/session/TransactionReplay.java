package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.replay.ReplayLog;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TransactionStatement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.StatementText;
import io.halcyon.sql.retry.Restart;
import io.halcyon.sql.retry.RetryPolicy;
import io.halcyon.sql.retry.RetryPolicy.Cause;
import io.halcyon.sql.retry.RetryPolicy.Unit;
import io.halcyon.sql.statement.RetryControl;
import io.halcyon.sql.storage.TransactionMode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a transaction again after a conflict, as {@link RetryPolicy} decides. The session runs each
/// *step* of a transaction through this class, which records it. After a conflict, this class runs
/// all steps again at a new snapshot. If their results equal those that the client has received,
/// the failed step continues there (docs/internals/replay.md). An autocommit statement is the case
/// without earlier steps and without a result that the client has received. Owned by the session's
/// thread.
final class TransactionReplay {
  /// What a step means for a later attempt.
  enum Kind {
    /// It reads or writes.
    STATEMENT,
    /// It changes the transaction or the settings, and so may precede the choice of the isolation
    /// level.
    CONTROL,
    /// It binds a statement or a name. The client learns something from it only if it fails.
    BINDING,
    /// It outlasts a rollback, as `PREPARE` does, and is not repeated.
    PERMANENT,
    /// It ends the transaction.
    END;

    static Kind of(Statement statement) {
      return switch (statement) {
        case TransactionStatement.Commit _, TransactionStatement.Rollback _ -> END;
        case TransactionStatement _,
            SessionStatement.Set _,
            SessionStatement.Reset _,
            SessionStatement.Show _ ->
            CONTROL;
        case SessionStatement.Prepare _, SessionStatement.Deallocate _ -> PERMANENT;
        default -> STATEMENT;
      };
    }
  }

  /// @param text null if the step is no statement of the client
  /// @param query the value of `current_query()`
  /// @param micros when it arrived
  record Step(
      @Nullable StatementText text,
      Consumer<Client> action,
      ReplayClient client,
      RecordedInputs.Recording inputs,
      @Nullable String query,
      long micros) {}

  /// The most that one transaction retains for its replay.
  static final long BYTES_MAX = 16 << 20;

  private static final int STEP_BYTES = 256;
  private static final String NOT_APPLICABLE =
      "it is read-only, not serializable, or one statement";

  private final ReplayLog<Step> log;
  private final RecordedInputs inputs;
  private final SessionTransaction transaction;
  private final RetryControl engine;
  private final Supplier<SessionContext> contexts;
  private final SessionStatistics statistics;
  private final Timeouts timeouts;
  private final BooleanSupplier timedOut;
  // The texts and queries for which the log is charged.
  private @Nullable Set<Object> retained;
  // The step that the client waits for, and the earlier one that is being replayed for it.
  private @Nullable Step running;
  private @Nullable Step replaying;
  // The transaction that the log belongs to (see SessionTransaction.endedCount), and whether a
  // step has begun it.
  private long logOwner;
  private boolean begunByStep;
  private RetryPolicy policy;

  /// @param inputs charges the same log
  /// @param timedOut whether `statement_timeout` has cancelled the current request
  TransactionReplay(
      ReplayLog<Step> log,
      RecordedInputs inputs,
      SessionTransaction transaction,
      RetryControl engine,
      Supplier<SessionContext> contexts,
      SessionStatistics statistics,
      Timeouts timeouts,
      BooleanSupplier timedOut) {
    this.log = log;
    this.inputs = inputs;
    this.transaction = transaction;
    this.engine = engine;
    this.contexts = contexts;
    this.statistics = statistics;
    this.timeouts = timeouts;
    this.policy = new RetryPolicy(Unit.TRANSACTION, inputs);
    this.timedOut = timedOut;
    transaction.checkBeforeCommit(this::requireVerified);
  }

  /// Runs an autocommit statement.
  ///
  /// @param action begins and commits the transaction. It sends no result before the commit, unless
  ///   it has called {@link RecordedInputs#preventRetry}.
  void runAutocommit(Runnable action) {
    reset(Unit.AUTOCOMMIT);
    inputs.beginAutocommit();
    try {
      SqlError error = errorOf(action);
      for (int attempt = 0; error != null; attempt++) {
        if (!restart(error, attempt)) {
          throw error;
        }
        error = errorOf(action);
      }
    } finally {
      inputs.end();
      reset();
    }
  }

  /// Runs a step that sends nothing to the client.
  void run(Kind kind, @Nullable StatementText text, long bytes, Runnable action) {
    run(kind, text, bytes, SilentClient.INSTANCE, _ -> action.run());
  }

  /// Runs a step of a transaction, or the step that begins one.
  ///
  /// @param bytes the size of what the action retains beside its text, such as parameters
  /// @param action sends its whole result to the client that it is given. It runs again for every
  ///   replay, after the actions before it.
  void run(
      Kind kind, @Nullable StatementText text, long bytes, Client client, Consumer<Client> action) {
    if (running != null || policy.unit() == Unit.AUTOCOMMIT) {
      action.accept(client);
      return;
    }
    if (transaction.state() == SessionState.IDLE) {
      reset();
    } else if (!begunByStep || transaction.endedCount() != logOwner) {
      reset();
      log.discard(NOT_APPLICABLE);
    }
    try {
      if (!isReplayable() && (kind == Kind.STATEMENT || transaction.hasRead())) {
        log.discard(NOT_APPLICABLE);
      }
      if (log.obstacle() == null && (kind == Kind.STATEMENT || kind == Kind.CONTROL)) {
        var _ = log.reserve(STEP_BYTES + bytes + newBytesOf(text));
      }
      if (log.obstacle() == null) {
        runRecorded(kind, newStep(text, client, action));
      } else {
        runUnrecorded(client, action);
      }
    } finally {
      running = null;
      inputs.end();
      afterStep(kind);
    }
  }

  private Step newStep(@Nullable StatementText text, Client client, Consumer<Client> action) {
    return new Step(
        text,
        action,
        new ReplayClient(client, contexts, log, inputs),
        new RecordedInputs.Recording(),
        statistics.connection().query(),
        transaction.times().arrivalMicros());
  }

  private boolean isReplayable() {
    TransactionMode mode =
        transaction.state() == SessionState.IDLE ? transaction.defaultMode() : transaction.mode();
    return RetryPolicy.isReplayable(mode, transaction.state().isInTransactionBlock());
  }

  /// Returns the size of a statement's trees and plans, unless an earlier step has retained them.
  private long newBytesOf(@Nullable StatementText text) {
    if (text == null) {
      return 0;
    }
    if (retained == null) {
      retained = Collections.newSetFromMap(new IdentityHashMap<>());
    }
    return (retained.add(text.source()) ? text.source().length() : 0)
        + (retained.add(text)
            ? PreparedMemory.estimate(text.source(), text.start(), text.end())
            : 0);
  }

  /// Releases the log. The transaction must have ended.
  void reset() {
    reset(Unit.TRANSACTION);
  }

  private void reset(Unit unit) {
    log.clear();
    retained = null;
    policy = new RetryPolicy(unit, inputs);
    begunByStep = false;
    logOwner = transaction.endedCount();
  }

  private void afterStep(Kind kind) {
    if (transaction.state() == SessionState.IDLE) {
      reset();
      return;
    }
    if (transaction.endedCount() != logOwner) {
      // The step has ended one transaction and begun another.
      reset();
      if (kind == Kind.END) {
        TransactionMode mode = transaction.mode();
        Step chain = newStep(null, SilentClient.INSTANCE, _ -> transaction.beginExplicit(mode));
        chain.client().begin();
        log.append(chain, chain.client().end(null));
      } else {
        log.discard("a procedure has begun it");
      }
    }
    begunByStep = true;
  }

  private void runUnrecorded(Client client, Consumer<Client> action) {
    try {
      action.accept(client);
    } catch (SqlError e) {
      throw e.sqlState().equals(SqlState.SERIALIZATION_FAILURE) ? notReplayed(e) : e;
    }
  }

  private void runRecorded(Kind kind, Step step) {
    running = step;
    SqlError error;
    boolean recorded = false;
    try {
      error = attempt(step);
      if (error != null && causeOf(error).isConflict()) {
        error = resolveConflict(step, error);
      }
      record(kind, step, error);
      recorded = true;
    } finally {
      if (!recorded) {
        log.discard("an earlier statement has failed");
      }
    }
    if (error != null) {
      throw error;
    }
  }

  /// Replays the transaction until the step ends without a conflict, and returns its error.
  ///
  /// @throws SqlError the conflict, if the transaction cannot continue
  private @Nullable SqlError resolveConflict(Step step, SqlError first) {
    if (transaction.state() == SessionState.IDLE || transaction.endedCount() != logOwner) {
      throw first;
    }
    if (log.obstacle() != null) {
      throw notReplayed(first);
    }
    SessionTransaction.Position position = transaction.position();
    long lockWaitMillis = engine.lockWaitMillis();
    SqlError conflict = first;
    boolean resolved = false;
    try {
      for (int attempt = 0; ; attempt++) {
        SqlError error = replayAndResume(step, conflict, attempt, lockWaitMillis);
        if (error != null && isTimeout(error)) {
          throw error;
        }
        if (error == null || !causeOf(error).isConflict()) {
          resolved = true;
          return error;
        }
        conflict = error;
        if (transaction.endedCount() != logOwner) {
          throw conflict;
        }
      }
    } catch (SqlError e) {
      // Retry loops retry a serialization failure, and the statement alone might have been in time.
      throw isTimeout(e) ? explained(conflict, "its replay exceeded statement_timeout") : e;
    } finally {
      replaying = null;
      if (!resolved) {
        transaction.abandon(position, conflict);
      }
    }
  }

  /// Restarts the transaction, repeats its recorded steps and then the one that has failed. Returns
  /// the error of that step, or the next conflict.
  ///
  /// @param lockWaitMillis how long that step may wait for a lock
  private @Nullable SqlError replayAndResume(
      Step step, SqlError conflict, int attempt, long lockWaitMillis) {
    if (log.obstacle() != null || !restart(conflict, attempt)) {
      throw notReplayed(conflict);
    }
    try {
      SqlError error = engine.withLockWait(lockWaitMillis, () -> repeatSteps(conflict));
      if (error != null) {
        return error;
      }
      replaying = null;
      statistics.discardRowCount();
      transaction.times().renewStatement(step.micros());
      error = attempt(step);
      if (error == null || causeOf(error) == Cause.RESULT) {
        step.client().requireCaughtUp();
      }
      return error;
    } catch (ReplayClient.ResultChanged _) {
      throw resultChanged(conflict, Objects.requireNonNullElse(replaying, step));
    }
  }

  /// Rolls back an attempt that has failed, and waits until the next may begin. Returns false if
  /// there is to be none; the log's obstacle then says why.
  ///
  /// @param attempt the number of earlier restarts for the same step
  private boolean restart(SqlError error, int attempt) {
    if (transaction.endedCount() != logOwner) {
      return false;
    }
    Restart restart = policy.decide(causeOf(error), engine.contention(), log.size());
    if (restart == null) {
      log.discard("it has been replayed " + policy.retries() + " times");
      return false;
    }
    if (!engine.revertAdvisoryLocks()) {
      log.discard("it has released an advisory lock, or deadlocked on one");
      return false;
    }
    if (!transaction.restart(restart) && restart.hasSentResults()) {
      log.discard("it could not keep its locks");
      return false;
    }
    if (restart.hasSentResults()) {
      statistics.replayed(error);
    } else {
      statistics.retried(error);
    }
    timeouts.backOff(attempt);
    return true;
  }

  /// Runs a step once, and returns its error.
  private @Nullable SqlError attempt(Step step) {
    step.client().begin();
    inputs.begin(step.inputs());
    statistics.connection().setQuery(step.query());
    return errorOf(() -> step.action().accept(step.client()));
  }

  private static @Nullable SqlError errorOf(Runnable action) {
    try {
      action.run();
      return null;
    } catch (SqlError e) {
      return e;
    }
  }

  private Cause causeOf(SqlError error) {
    return policy.causeOf(error, engine.contention(), transaction.hasFailedToCommit());
  }

  private boolean isTimeout(SqlError error) {
    return isCancel(error) && timedOut.getAsBoolean();
  }

  private static boolean isCancel(SqlError error) {
    return error.sqlState().equals(SqlState.QUERY_CANCELED) && !error.isRaised();
  }

  /// Records a step that has ended. An interruption cannot be repeated, and cannot be left out
  /// either: it may have told the client something about the data, such as that a row exists.
  private void record(Kind kind, Step step, @Nullable SqlError error) {
    if (error != null && causeOf(error) != Cause.RESULT) {
      log.discard("a statement was interrupted");
      return;
    }
    long checksum = step.client().end(error);
    if (kind == Kind.STATEMENT || kind == Kind.CONTROL) {
      log.append(step, checksum);
    } else if (kind == Kind.BINDING && error != null) {
      var _ = log.reserve(STEP_BYTES + newBytesOf(step.text()));
      log.append(step, checksum);
    }
  }

  /// Repeats the recorded steps. Returns the conflict that has stopped them, if any.
  ///
  /// @param cause the conflict that has led to the replay
  /// @throws ReplayClient.ResultChanged if a step gives another result
  /// @throws SqlError if a step is interrupted
  private @Nullable SqlError repeatSteps(SqlError cause) {
    ReplayLog.Replay<Step> replay = log.replay();
    for (Step step = replay.pending(); step != null; step = replay.pending()) {
      replaying = step;
      policy.onRepeatedStep();
      transaction.times().renewStatement(step.micros());
      SqlError error = attempt(step);
      if (error != null && causeOf(error).isConflict()) {
        return error;
      }
      if (error != null && causeOf(error) == Cause.INTERRUPTION) {
        throw isCancel(error) ? error : explained(cause, "its replay failed: " + error.message());
      }
      if (transaction.endedCount() != logOwner || !replay.confirm(step.client().end(error))) {
        throw new ReplayClient.ResultChanged();
      }
    }
    return null;
  }

  /// Called before each commit. No attempt may commit until it has reproduced all results.
  private void requireVerified() {
    if (replaying != null) {
      throw new ReplayClient.ResultChanged();
    }
    if (running != null) {
      running.client().requireCaughtUp();
    }
  }

  private SqlError resultChanged(SqlError conflict, Step step) {
    statistics.count(Counter.REPLAYS_DIVERGED);
    StatementText text = step.text();
    String shown = text == null ? "a statement" : Excerpts.of(text.normalized());
    return explained(conflict, "a replay changed the result of " + shown);
  }

  private SqlError notReplayed(SqlError conflict) {
    String obstacle = log.obstacle();
    if (obstacle == null
        || obstacle.equals(NOT_APPLICABLE)
        || transaction.state() == SessionState.FAILED
        || transaction.isAbandoned()) {
      return conflict;
    }
    statistics.count(Counter.REPLAYS_REFUSED);
    return explained(conflict, "the transaction cannot be replayed because " + obstacle);
  }

  private static SqlError explained(SqlError conflict, String clause) {
    String detail = conflict.detail();
    return conflict.withDetail(detail == null ? clause : detail + "; " + clause);
  }
}
