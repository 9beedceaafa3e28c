package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.TransactionId;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.retry.Restart;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.TransactionControl;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionOptions;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session's transaction with PostgreSQL's semantics: its {@link SessionState}, its mode and its
/// start time. Keeps the engine's transaction and the settings in step. Owned by the session's
/// thread.
final class SessionTransaction {
  /// Is told when objects that were opened in the transaction may have ended.
  interface Listener {
    void onEnd(boolean committed);

    void onRollbackToSavepoint();
  }

  /// What remains of a transaction if its replay fails.
  ///
  /// @param endsWithError whether the client need not roll it back
  record Position(TransactionMode mode, boolean endsWithError) {}

  private final TransactionControl engine;
  private final Settings settings;
  private final Notices notices;
  private final Supplier<SessionContext> contexts;
  private final Supplier<Timeouts.Watch> statementTimeout;
  private final SessionTimes times;
  private final Listener listener;
  private final TransactionId id = new TransactionId();
  private SessionState state = SessionState.IDLE;
  // Whether the transaction, or the next one if there is none, repeats one that has met a conflict.
  private boolean retry;
  // Whether the transaction has failed to commit, and so ends with its error.
  private boolean commitFailed;
  // The conflict of a failed transaction whose savepoints a replay has destroyed.
  private @Nullable SqlError abandonedFor;
  private Runnable beforeCommit = () -> {};
  private long endedCount;

  /// @param contexts supplies the context in which deferred constraints are checked
  /// @param nowMicros the time, in microseconds since 2000-01-01 UTC
  SessionTransaction(
      TransactionControl engine,
      Settings settings,
      Notices notices,
      Supplier<SessionContext> contexts,
      Supplier<Timeouts.Watch> statementTimeout,
      LongSupplier nowMicros,
      RecordedInputs inputs,
      Listener listener) {
    this.engine = engine;
    this.settings = settings;
    this.notices = notices;
    this.contexts = contexts;
    this.statementTimeout = statementTimeout;
    this.times = new SessionTimes(engine, nowMicros, inputs);
    this.listener = listener;
  }

  SessionState state() {
    return state;
  }

  TransactionId id() {
    return id;
  }

  /// Returns how many transactions have ended. A {@link #restart} ends none.
  long endedCount() {
    return endedCount;
  }

  /// See {@link TransactionControl#hasRead}.
  boolean hasRead() {
    return engine.hasRead();
  }

  boolean hasFailedToCommit() {
    return commitFailed;
  }

  /// Sets a check that refuses a commit by throwing.
  void checkBeforeCommit(Runnable check) {
    beforeCommit = check;
  }

  SessionTimes times() {
    return times;
  }

  /// Records the statement's start time, which is also the transaction's if none is in progress.
  void beginStatement() {
    times.beginStatement(state == SessionState.IDLE);
    if (state == SessionState.IDLE) {
      id.onTransactionEnd();
    }
  }

  /// Returns whether a failed replay has left the transaction unable to run statements.
  boolean isAbandoned() {
    return abandonedFor != null;
  }

  /// @throws SqlError if the current explicit transaction can run no statement
  void requireNotAborted() {
    requireNotFailed();
    if (abandonedFor != null) {
      throw abandonedFor;
    }
  }

  /// @throws SqlError if a statement of the current explicit transaction has failed
  void requireNotFailed() {
    if (state == SessionState.FAILED) {
      throw new SqlError(
          SqlState.IN_FAILED_SQL_TRANSACTION,
          "current transaction is aborted, commands ignored until end of transaction block");
    }
  }

  /// Commits the implicit transaction, if one is in progress. See {@link #commit}.
  void commitImplicit() {
    if (state.isImplicit()) {
      commit();
    }
  }

  /// Handles a failed statement: rolls back an implicit transaction or one that failed to commit,
  /// and marks any other as failed.
  void onStatementFailed() {
    notices.clear();
    if (endsWithError()) {
      rollback();
    } else if (state == SessionState.EXPLICIT) {
      state = state.fail();
      engine.abort();
    }
  }

  boolean endsWithError() {
    return state.isImplicit() || commitFailed;
  }

  /// Begins an implicit transaction, unless a transaction is in progress.
  void beginImplicit() {
    if (state == SessionState.IDLE) {
      begin(defaultMode(), state.beginImplicit());
    }
  }

  void beginAutocommit() {
    begin(defaultMode(), state.beginAutocommit());
  }

  void beginExplicit(TransactionMode wanted) {
    begin(wanted, state.beginExplicit());
  }

  private void begin(TransactionMode wanted, SessionState next) {
    engine.begin(new TransactionOptions(wanted, next.scope(), retry));
    settings.begin(wanted, this::changeAtEngine);
    state = next;
  }

  // Creates a savepoint. Here and in the next two methods the engine is called first, because it
  // rejects an unknown name.
  void savepoint(String name) {
    settings.reserveSavepoint();
    engine.savepoint(name);
    settings.savepoint(name);
  }

  void rollbackTo(String name) {
    engine.rollbackTo(name);
    settings.rollbackTo(name);
    // Also after a routine's exception handler, the engine treats the rest as a transaction block.
    engine.change(new TransactionOptions(mode(), Scope.EXPLICIT, retry));
    listener.onRollbackToSavepoint();
  }

  void release(String name) {
    if (abandonedFor != null) {
      return;
    }
    engine.release(name);
    boolean readOnly = mode().readOnly();
    settings.release(name);
    if (readOnly != mode().readOnly()) {
      engine.change(options(mode()));
    }
  }

  /// Commits. After an error, the transaction keeps its locks until the caller restarts it or calls
  /// {@link #onStatementFailed}.
  void commit() {
    beforeCommit.run();
    commitFailed = true;
    requireNotAborted();
    // Unlike in PostgreSQL, the commit writes rows and waits for other transactions, so it is
    // timed.
    try (var _ = statementTimeout.get()) {
      engine.commit(contexts);
    }
    onTransactionEnd(true);
  }

  /// Rolls back the transaction.
  void rollback() {
    engine.rollback();
    onTransactionEnd(false);
  }

  private void onTransactionEnd(boolean committed) {
    retry = false;
    commitFailed = false;
    abandonedFor = null;
    endedCount++;
    times.onTransactionEnd();
    id.onTransactionEnd();
    listener.onEnd(committed);
    settings.end(committed);
    state = state.end();
  }

  TransactionMode defaultMode() {
    return settings.parsed().mode();
  }

  TransactionMode mode() {
    return settings.mode();
  }

  /// Changes the mode of the current transaction.
  void changeMode(TransactionMode wanted) {
    settings.mode(wanted);
  }

  private void changeAtEngine(TransactionMode wanted) {
    if (mode().readOnly() && !wanted.readOnly() && engine.hasRead()) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "transaction read-write mode must be set before any query");
    }
    engine.change(options(wanted));
  }

  private TransactionOptions options(TransactionMode mode) {
    return new TransactionOptions(mode, state.scope(), retry);
  }

  /// Turns the implicit transaction into an explicit one.
  void makeExplicit() {
    state = state.beginExplicit();
  }

  /// Runs a client's `ROLLBACK TO SAVEPOINT`, after which a failed transaction is usable again.
  void recoverAt(String savepoint) {
    if (abandonedFor == null) {
      rollbackTo(savepoint);
    }
    state = state.rollBackToSavepoint();
  }

  Position position() {
    return new Position(mode(), endsWithError());
  }

  /// Returns the session to where it was before the transaction began. The caller must then run the
  /// steps again, or call {@link #abandon}.
  ///
  /// @return as {@link TransactionControl#restart}
  boolean restart(Restart restart) {
    notices.clear();
    boolean locksKept = engine.restart(restart);
    retry = true;
    if (restart.hasSentResults()) {
      id.onReplay();
      times.onReplay();
    } else {
      id.onTransactionEnd();
      times.beginStatement(true);
    }
    commitFailed = false;
    if (state != SessionState.IDLE) {
      listener.onEnd(false);
      settings.restart();
      state = state.end();
    }
    return locksKept;
  }

  /// Rolls back a replay that has failed. An explicit transaction lasts until the client ends it.
  /// Its savepoints are gone, but `ROLLBACK TO` and `RELEASE` are accepted, because libraries send
  /// them while they unwind. Any other statement and the commit fail with the conflict.
  void abandon(Position position, SqlError conflict) {
    notices.clear();
    engine.rollback();
    retry = false;
    if (state != SessionState.IDLE) {
      onTransactionEnd(false);
    }
    if (!position.endsWithError()) {
      settings.begin(position.mode(), _ -> {});
      state = state.beginExplicit().fail();
      abandonedFor = conflict;
    }
  }

  /// Runs a `COMMIT` or `ROLLBACK` of a procedure or `DO`, and begins the next transaction.
  ///
  /// @param loops the rows that must outlast the transaction
  void endInRoutine(Step.End end, List<Rows> loops) {
    loops.forEach(engine::detach);
    TransactionMode was = mode();
    if (end.commit()) {
      commit();
    } else {
      rollback();
    }
    times.beginInRoutine();
    begin(end.chain() ? was : defaultMode(), state.beginImplicit());
  }
}
