package io.halcyon.sql.session;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TransactionStatement;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.lexer.Notice;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.monitor.StatementText;
import io.halcyon.sql.parser.Script;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.settings.ParsedSettings;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.StackDepth;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The SQL session of one connection. Runs statements one after another, with PostgreSQL's
/// transaction semantics.
///
/// | state | statement | next state |
/// |---|---|---|
/// | idle | any but transaction control | *implicit* transaction, until the message ends |
/// | idle, implicit | `BEGIN` | *explicit* transaction, until `COMMIT` or `ROLLBACK` |
/// | implicit | fails | rolled back: idle |
/// | explicit | fails | *failed*: only `ROLLBACK` (to a savepoint) and `COMMIT` are accepted |
///
/// An autocommit statement is retried after a serialization failure or deadlock, as long as none of
/// its results have been sent. Owned by the connection's thread, except {@link #cancel}.
public final class SqlSession implements AutoCloseable {
  /// The transaction state of a session.
  public enum State {
    IDLE,
    IMPLICIT,
    EXPLICIT,
    FAILED
  }

  private static final String NO_PARAMETER = "there is no parameter $1";

  private final EngineSession engine;
  private final Settings settings;
  private final Identity identity;
  private final RandomGenerator random = Randomness.unseeded();
  private final LongSupplier nowMicros;
  private final Timeouts timeouts;
  private final Sessions sessions;
  private final AutocommitRetryLoop retryLoop;
  private final NamedStatements named;
  private final CursorStatements cursors;
  private final RequestCancellation cancellation;
  private final Notices notices = new Notices();
  private final SessionStatistics statistics = new SessionStatistics(this);
  private State state = State.IDLE;

  final StackDepth stackDepth = new StackDepth();

  /// The innermost function or procedure whose body is being run.
  @Nullable FunctionDescriptor runningFunction;

  final CallStack callStack = new CallStack();

  private long transactionMicros;
  private long statementMicros;

  /// @param nowMicros the time, in microseconds since 2000-01-01 UTC
  /// @throws SqlError 53200 if there is no memory for the settings
  public SqlSession(
      EngineSession engine,
      Settings settings,
      Identity identity,
      LongSupplier nowMicros,
      Timeouts timeouts,
      Sessions sessions,
      PreparedMemory memory) {
    settings.memory().reserveFrom(memory);
    this.engine = engine;
    this.settings = settings;
    this.identity = identity;
    this.nowMicros = nowMicros;
    this.timeouts = timeouts;
    this.sessions = sessions;
    this.retryLoop = new AutocommitRetryLoop(this, timeouts);
    this.named = new NamedStatements(this, memory);
    this.cursors = new CursorStatements(this, memory);
    this.cancellation = new RequestCancellation(engine, timeouts);
  }

  public Identity identity() {
    return identity;
  }

  public SessionStatistics statistics() {
    return statistics;
  }

  public State state() {
    return state;
  }

  public Settings settings() {
    return settings;
  }

  /// Starts a client request, which can be cancelled until {@link #endRequest}. If the previous
  /// request has not ended, this one counts as part of it.
  public void beginRequest() {
    cancellation.beginRequest();
    settings.refresh();
  }

  /// Ends the current request; the session now waits for its client.
  public void endRequest() {
    cancellation.endRequest();
  }

  /// Makes the current request fail soon, if there is one. A commit that has begun may still
  /// succeed; 57014 means that nothing was committed. Any thread may call it.
  public void cancel() {
    cancellation.cancel();
  }

  /// Sets a callback that runs on a cancel, and again each second until the request ends.
  ///
  /// @param callback called by any thread; must not block
  public void setCancelCallback(Runnable callback) {
    cancellation.setCancelCallback(callback);
  }

  /// Enforces `statement_timeout` until the result is closed. Does nothing inside a statement that
  /// is already timed.
  public Timeouts.Watch startStatementTimeout() {
    return cancellation.startTimeout(parsed().statementTimeoutMillis());
  }

  /// Enforces `idle_in_transaction_session_timeout` until the result is closed.
  public Timeouts.Watch startIdleTimeout(Runnable onTimeout) {
    boolean inTransaction = state == State.EXPLICIT || state == State.FAILED;
    return timeouts.watch(
        inTransaction ? Long.parseLong(settings.get("idle_in_transaction_session_timeout")) : 0,
        onTimeout);
  }

  /// Returns an error as the client should see it: a cancel caused by the statement timeout is
  /// reported as such.
  public SqlError withTimeoutReason(SqlError error) {
    return error.sqlState().equals(SqlState.QUERY_CANCELED) && cancellation.hasTimedOut()
        ? new SqlError(SqlState.QUERY_CANCELED, "canceling statement due to statement timeout")
        : error;
  }

  /// Returns the context of the current statement.
  public SessionContext context() {
    return context(null);
  }

  /// Returns the context of a statement inside a `DO` or a function.
  SessionContext context(@Nullable Variables variables) {
    ParsedSettings parsed = parsed();
    return new SessionContext(
        parsed.zone(),
        transactionMicros,
        statementMicros,
        parsed.dateOrder(),
        parsed.extraFloatDigits(),
        parsed.securityContext().user(),
        identity.database(),
        parsed.searchPath(),
        random,
        new SqlSessionServices(this, sessions, notices, variables));
  }

  /// Returns when the last statement arrived, in microseconds since 2000-01-01 UTC.
  public long statementMicros() {
    return statementMicros;
  }

  private ParsedSettings parsed() {
    return settings.parsed();
  }

  /// Runs the statements of a text, as the simple protocol sends it. When this returns or throws,
  /// no implicit transaction is in progress.
  public void query(String sql, Client client) {
    beginStatement();
    try {
      Script script = Scripts.parse(sql);
      for (Notice each : script.notices()) {
        settings.notice(client, "NOTICE", new SqlError(each.sqlState(), each.message()));
      }
      if (script.parts().isEmpty()) {
        client.emptyQuery();
        return;
      }
      int count = script.parts().size();
      for (int i = 0; i < count; i++) {
        Script.Part part = script.parts().get(i);
        boolean last = i == count - 1;
        try {
          statistics
              .begin(part.statement(), StatementText.of(sql, part))
              .run(() -> run(part.statement(), client, count == 1, last));
        } catch (SqlError e) {
          throw e.message().equals(NO_PARAMETER) ? Scripts.atFirstParameter(e, sql, part) : e;
        }
      }
      commitImplicit();
    } catch (SqlError e) {
      onStatementFailed();
      throw e;
    }
  }

  /// Commits the implicit transaction, if one is in progress.
  public void commitImplicit() {
    if (state == State.IMPLICIT) {
      try {
        commit();
      } catch (SqlError e) {
        onStatementFailed();
        throw e;
      }
    }
  }

  /// Sends the client the notices of the statement that has just succeeded.
  public void sendNotices(Client client) {
    notices.sendTo(client, settings);
  }

  /// Handles a failed statement: rolls back an implicit transaction, or marks an explicit one as
  /// failed.
  public void onStatementFailed() {
    notices.clear();
    switch (state) {
      case IMPLICIT -> {
        engine.rollback();
        onTransactionEnd(false);
      }
      case EXPLICIT -> {
        state = State.FAILED;
        engine.abort();
      }
      case IDLE, FAILED -> {
        // Nothing changes.
      }
    }
  }

  /// Records the statement's start time, which is also the transaction's if none is in progress.
  public void beginStatement() {
    statementMicros = nowMicros.getAsLong();
    if (state == State.IDLE) {
      transactionMicros = statementMicros;
    }
  }

  void run(Statement statement, Client client, boolean onlyStatement, boolean last) {
    try (var _ = startStatementTimeout()) {
      dispatch(statement, client, onlyStatement, last);
    }
  }

  private void dispatch(Statement statement, Client client, boolean onlyStatement, boolean last) {
    switch (statement) {
      case TransactionStatement control -> new TransactionStatements(this, client).run(control);
      case Statement _ when NamedStatements.executes(statement) -> {
        requireNotAborted();
        retryLoop.execute(
            () -> named.invocationOf(statement),
            client,
            onlyStatement && state == State.IDLE,
            last);
      }
      case SessionStatement ofSession -> {
        requireNotAborted();
        new SessionStatements(this, client).run(ofSession, onlyStatement);
      }
      case RoutineStatement routine when UtilityStatements.isUtility(routine) ->
          run(routine, List.of(), client, onlyStatement, last);
      case DataStatement.Copy copy -> {
        requireNotAborted();
        beginImplicit();
        String tag = new CopyRunner(this, client).run(copy);
        if (last) {
          commitImplicit();
        }
        client.done(statistics.completed(tag));
      }
      default -> {
        requireNotAborted();
        retryLoop.execute(
            () -> withoutParameters(statement), client, onlyStatement && state == State.IDLE, last);
      }
    }
  }

  /// Runs a `DO` or a `CALL`.
  void run(
      RoutineStatement routine,
      List<PlpgsqlSqlExecutor.TypedValue> parameters,
      Client client,
      boolean onlyStatement,
      boolean last) {
    requireNotAborted();
    retryLoop.executeRoutine(
        routine, parameters, client, onlyStatement && state == State.IDLE, last);
  }

  /// Runs one statement as a complete message. No implicit transaction is in progress afterwards.
  void runAsMessage(Supplier<AutocommitRetryLoop.Invocation> statement, Client client) {
    beginStatement();
    try (var _ = startStatementTimeout()) {
      requireNotAborted();
      retryLoop.execute(statement, client, state == State.IDLE, true);
    } catch (SqlError e) {
      onStatementFailed();
      throw e;
    }
  }

  private AutocommitRetryLoop.Invocation withoutParameters(Statement statement) {
    Prepared prepared = engine.prepare(statement, List.of(), context());
    if (!prepared.parameters().isEmpty()) {
      throw new SqlError(SqlState.UNDEFINED_PARAMETER, NO_PARAMETER);
    }
    return new AutocommitRetryLoop.Invocation(prepared, new @Nullable Object[0], false);
  }

  /// Opens the rows of a statement in the current transaction.
  Rows open(AutocommitRetryLoop.Invocation statement) {
    Prepared prepared = statement.prepared();
    AsOfSystemTime.applyTo(this, prepared);
    Rows rows = engine.execute(prepared, statement.parameters(), context());
    return statement.described() ? prepared.asDescribed(rows) : rows;
  }

  /// Rolls back an autocommit statement after a serialization failure or deadlock, so that it can
  /// be retried.
  void prepareRetry() {
    onStatementFailed();
    engine.markRetry();
    transactionMicros = nowMicros.getAsLong();
  }

  /// Prepares a statement of the extended protocol; null for those that the session itself runs.
  public @Nullable Prepared prepare(Statement statement, List<SqlType> declared) {
    beginStatement();
    requireNotAborted();
    if (UtilityStatements.isUtility(statement)) {
      return null;
    }
    try (var _ = startStatementTimeout()) {
      return engine.prepare(statement, declared, context());
    }
  }

  /// Checks that a prepared statement can still be bound, and has the columns that it was described
  /// with.
  public void revalidate(Prepared prepared) {
    requireNotAborted();
    try (var _ = startStatementTimeout()) {
      engine.revalidate(prepared, context());
    }
    if (prepared.isStale()) {
      throw Prepared.resultChanged();
    }
  }

  /// Returns the object through which a protocol describes and runs utility statements.
  public UtilityStatements utilityStatements() {
    return new UtilityStatements(this);
  }

  /// Looks up names or privileges, as {@link EngineSession#lookUp} does.
  <T> T lookUp(Function<SessionContext, T> lookup) {
    requireNotAborted();
    try (var _ = startStatementTimeout()) {
      return engine.lookUp(context(), lookup);
    }
  }

  /// Opens the rows of a prepared statement for the extended protocol.
  ///
  /// @param described whether the client has received the result's description and relies on it
  public Rows open(Prepared prepared, @Nullable Object[] parameters, boolean described) {
    beginStatement();
    requireNotAborted();
    beginImplicit();
    return open(new AutocommitRetryLoop.Invocation(prepared, parameters, described));
  }

  /// See {@link EngineSession#executeEach}.
  public List<Rows> openEach(Prepared prepared, List<@Nullable Object[]> parameters) {
    beginStatement();
    return engine.executeEach(prepared, parameters, context());
  }

  /// Runs a prepared statement of the extended protocol as an autocommit statement. When this
  /// returns or throws, no implicit transaction is in progress.
  public void runAutocommit(
      Prepared prepared, @Nullable Object[] parameters, boolean described, Client client) {
    runAsMessage(() -> new AutocommitRetryLoop.Invocation(prepared, parameters, described), client);
  }

  void beginImplicit() {
    if (state == State.IDLE) {
      begin(defaultMode(), true);
    }
  }

  /// Begins the next transaction after a `COMMIT` or `ROLLBACK` inside a procedure or `DO`.
  void beginNext(TransactionMode wanted) {
    transactionMicros = nowMicros.getAsLong();
    begin(wanted, true);
  }

  void begin(TransactionMode wanted, boolean implicit) {
    // The transaction before it may have ended in the same message.
    transactionMicros = Math.max(transactionMicros, statementMicros);
    engine.begin(wanted, implicit);
    settings.begin(wanted, this::changeAtEngine);
    state = implicit ? State.IMPLICIT : State.EXPLICIT;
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
    engine.begin(mode(), false);
    cursors.forgetClosed();
  }

  void release(String name) {
    engine.release(name);
    boolean readOnly = mode().readOnly();
    settings.release(name);
    if (readOnly != mode().readOnly()) {
      engine.begin(mode(), state == State.IMPLICIT);
    }
  }

  void commit() {
    boolean committed = false;
    // Unlike in PostgreSQL, the commit writes rows and waits for other transactions, so it is
    // timed.
    try (var _ = startStatementTimeout()) {
      engine.commit(this::context);
      committed = true;
    } finally {
      onTransactionEnd(committed);
    }
  }

  private void onTransactionEnd(boolean committed) {
    statistics.transactionEnded(committed);
    cursors.forgetClosed();
    settings.end(committed);
    state = State.IDLE;
  }

  /// @throws SqlError if a statement of the current explicit transaction has failed
  public void requireNotAborted() {
    if (state == State.FAILED) {
      throw new SqlError(
          SqlState.IN_FAILED_SQL_TRANSACTION,
          "current transaction is aborted, commands ignored until end of transaction block");
    }
  }

  TransactionMode defaultMode() {
    return parsed().mode();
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
    engine.begin(wanted, state == State.IMPLICIT);
  }

  /// Turns the implicit or failed transaction into an active explicit transaction.
  void makeExplicit() {
    state = State.EXPLICIT;
  }

  /// Rolls back the transaction.
  void rollback() {
    engine.rollback();
    onTransactionEnd(false);
  }

  /// Restores the state in which the session was opened, for the next user of a pooled session.
  /// Unlike `DISCARD ALL`, it also undefines custom settings. No transaction may be in progress.
  public void reset() {
    discardObjects();
    settings.restoreInitial();
  }

  /// Drops all session state except the settings. No transaction may be in progress.
  void discardObjects() {
    named.deallocate(null);
    cursors.close(null);
    engine.names().unlockAll();
    engine.names().forgetSequenceValues();
    engine.dropTemporary();
    engine.notifications().unlistenAll();
  }

  public EngineSession engine() {
    return engine;
  }

  /// Returns whether the session has declared a cursor that may be reading pages.
  public boolean hasCursors() {
    return state != State.IDLE && !cursors.isEmpty();
  }

  public NamedStatements named() {
    return named;
  }

  CursorStatements cursors() {
    return cursors;
  }

  @Override
  public void close() {
    try {
      named.close();
      statistics.sessionEnded();
      cursors.close(null);
    } finally {
      settings.memory().close();
      engine.close();
    }
  }
}
