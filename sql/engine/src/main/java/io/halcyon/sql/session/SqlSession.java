package io.halcyon.sql.session;

import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TransactionStatement;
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
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The SQL session of one connection. Runs statements one after another, with PostgreSQL's
/// transaction semantics (see {@link SessionState}).
///
/// An autocommit statement is retried after a serialization failure or deadlock, as long as none of
/// its results have been sent. Owned by the connection's thread, except {@link #cancel}.
public final class SqlSession implements AutoCloseable {

  private static final String NO_PARAMETER = "there is no parameter $1";

  private final EngineSession engine;
  private final Settings settings;
  private final Identity identity;
  private final Timeouts timeouts;
  private final RequestCancellation cancellation;
  private final SessionTransaction transaction;
  private final SessionExecutor executor;
  private final NamedStatements named;
  private final CursorStatements cursors;
  private final Notices notices;
  private final SessionStatistics statistics;
  private final SessionStatements sessionStatements;
  private final AutocommitRetryLoop retryLoop;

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
    this.engine = engine;
    this.settings = settings;
    this.identity = identity;
    this.timeouts = timeouts;
    this.cancellation = new RequestCancellation(engine, timeouts);
    RoutineSession routines =
        new RoutineSession(
            engine,
            engine,
            () -> engine,
            settings,
            identity,
            nowMicros,
            this::startStatementTimeout,
            sessions,
            memory,
            committed -> statistics().transactionEnded(committed));
    this.transaction = routines.transaction();
    this.executor = routines.executor();
    this.named = routines.named();
    this.cursors = routines.cursors();
    this.notices = routines.notices();
    this.statistics = new SessionStatistics(identity, settings, transaction, named);
    this.sessionStatements =
        new SessionStatements(
            engine,
            settings,
            transaction,
            executor,
            routines.transactional(),
            named,
            cursors,
            notices,
            statistics);
    this.retryLoop =
        new AutocommitRetryLoop(
            engine, transaction, executor, routines, notices, statistics, timeouts);
  }

  public Identity identity() {
    return identity;
  }

  public SessionStatistics statistics() {
    return statistics;
  }

  public SessionState state() {
    return transaction.state();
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
    boolean inTransaction = state().isInTransactionBlock();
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
    return executor.context();
  }

  /// Returns when the last statement arrived, in microseconds since 2000-01-01 UTC.
  public long statementMicros() {
    return transaction.statementMicros();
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
    try {
      transaction.commitImplicit();
    } catch (SqlError e) {
      onStatementFailed();
      throw e;
    }
  }

  /// Sends the client the notices of the statement that has just succeeded.
  public void sendNotices(Client client) {
    notices.sendTo(client);
  }

  /// Handles a failed statement: rolls back an implicit transaction, or marks an explicit one as
  /// failed.
  public void onStatementFailed() {
    transaction.onStatementFailed();
  }

  /// Records the statement's start time, which is also the transaction's if none is in progress.
  public void beginStatement() {
    transaction.beginStatement();
  }

  void run(Statement statement, Client client, boolean onlyStatement, boolean last) {
    try (var _ = startStatementTimeout()) {
      dispatch(statement, client, onlyStatement, last);
    }
  }

  private void dispatch(Statement statement, Client client, boolean onlyStatement, boolean last) {
    switch (statement) {
      case TransactionStatement control ->
          new TransactionStatements(transaction, executor, settings, notices, client).run(control);
      case Statement _ when NamedStatements.executes(statement) -> {
        requireNotAborted();
        retryLoop.execute(
            () -> named.invocationOf(statement),
            client,
            onlyStatement && state() == SessionState.IDLE,
            last);
      }
      case SessionStatement ofSession -> {
        requireNotAborted();
        sessionStatements.run(ofSession, client, onlyStatement);
      }
      case RoutineStatement routine when UtilityStatements.isUtility(routine) ->
          run(routine, List.of(), client, onlyStatement, last);
      case DataStatement.Copy copy -> {
        requireNotAborted();
        transaction.beginImplicit();
        String tag = new CopyRunner(engine, executor, settings, client).run(copy);
        if (last) {
          commitImplicit();
        }
        client.done(statistics.completed(tag));
      }
      default -> {
        requireNotAborted();
        retryLoop.execute(
            () -> withoutParameters(statement),
            client,
            onlyStatement && state() == SessionState.IDLE,
            last);
      }
    }
  }

  /// Runs a `DO` or a `CALL`.
  void run(
      RoutineStatement routine,
      List<TypedValue> parameters,
      Client client,
      boolean onlyStatement,
      boolean last) {
    requireNotAborted();
    retryLoop.executeRoutine(
        routine, parameters, client, onlyStatement && state() == SessionState.IDLE, last);
  }

  /// Runs one statement as a complete message. No implicit transaction is in progress afterwards.
  void runAsMessage(Supplier<Invocation> statement, Client client) {
    beginStatement();
    try (var _ = startStatementTimeout()) {
      requireNotAborted();
      retryLoop.execute(statement, client, state() == SessionState.IDLE, true);
    } catch (SqlError e) {
      onStatementFailed();
      throw e;
    }
  }

  private Invocation withoutParameters(Statement statement) {
    Prepared prepared = executor.prepare(statement, List.of());
    if (!prepared.parameters().isEmpty()) {
      throw new SqlError(SqlState.UNDEFINED_PARAMETER, NO_PARAMETER);
    }
    return new Invocation(prepared, new @Nullable Object[0], false);
  }

  /// Prepares a statement of the extended protocol; null for those that the session itself runs.
  public @Nullable Prepared prepare(Statement statement, List<SqlType> declared) {
    beginStatement();
    requireNotAborted();
    if (UtilityStatements.isUtility(statement)) {
      return null;
    }
    try (var _ = startStatementTimeout()) {
      return executor.prepare(statement, declared);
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
    return new UtilityStatements(this, executor, cursors, sessionStatements);
  }

  /// Opens the rows of a prepared statement for the extended protocol.
  ///
  /// @param described whether the client has received the result's description and relies on it
  public Rows open(Prepared prepared, @Nullable Object[] parameters, boolean described) {
    beginStatement();
    requireNotAborted();
    transaction.beginImplicit();
    return executor.open(new Invocation(prepared, parameters, described));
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
    runAsMessage(() -> new Invocation(prepared, parameters, described), client);
  }

  /// @throws SqlError if a statement of the current explicit transaction has failed
  public void requireNotAborted() {
    transaction.requireNotAborted();
  }

  /// Restores the state in which the session was opened, for the next user of a pooled session.
  /// Unlike `DISCARD ALL`, it also undefines custom settings. No transaction may be in progress.
  public void reset() {
    sessionStatements.discardObjects();
    settings.restoreInitial();
  }

  public EngineSession engine() {
    return engine;
  }

  /// Returns whether the session has declared a cursor that may be reading pages.
  public boolean hasCursors() {
    return state() != SessionState.IDLE && !cursors.isEmpty();
  }

  public NamedStatements named() {
    return named;
  }

  SessionExecutor executor() {
    return executor;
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
