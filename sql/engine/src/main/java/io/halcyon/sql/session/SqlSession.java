package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.replay.ReplayLog;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TransactionStatement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRandom;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.Notice;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.memory.SizeEstimator;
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
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The SQL session of one connection. Runs statements one after another, with PostgreSQL's
/// transaction semantics (see {@link SessionState}).
///
/// {@link TransactionReplay} runs a transaction again after a conflict. Owned by the connection's
/// thread, except {@link #cancel}.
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
  private final StatementRunner runner;
  private final RecordedInputs inputs;
  private final TransactionReplay replay;

  /// @param nowMicros the time, in microseconds since 2000-01-01 UTC
  /// @throws SqlError 53200 if there is no memory for the settings
  public SqlSession(
      EngineSession engine,
      Settings settings,
      Identity identity,
      LongSupplier nowMicros,
      Timeouts timeouts,
      Sessions sessions,
      PreparedMemory shared) {
    PreparedMemory memory = shared.of(identity.tenant());
    this.engine = engine;
    this.settings = settings;
    this.identity = identity;
    this.timeouts = timeouts;
    this.cancellation = new RequestCancellation(engine, timeouts);
    engine.limits().follow(identity.tenant(), cancellation::followLimit);
    settings.limits(engine.limits()::current);
    ReplayLog<TransactionReplay.Step> log =
        new ReplayLog<>(TransactionReplay.BYTES_MAX, memory.replayPool());
    this.inputs = new RecordedInputs(log);
    RoutineSession routines =
        new RoutineSession(
            engine,
            engine.transactions(),
            engine::commitActions,
            settings,
            identity,
            nowMicros,
            this::startStatementTimeout,
            sessions,
            memory,
            inputs,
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
    this.runner =
        new StatementRunner(
            engine.retries(), transaction, executor, routines, notices, statistics, inputs);
    this.replay =
        new TransactionReplay(
            log,
            inputs,
            transaction,
            engine.retries(),
            executor::context,
            statistics,
            timeouts,
            cancellation::hasTimedOut);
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

  /// Enforces `statement_timeout` and the tenant's longest statement until the result is closed.
  /// Does nothing inside a statement that is already timed.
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
        ? cancellation.timeoutError()
        : error;
  }

  /// Returns the context of the current statement.
  public SessionContext context() {
    return executor.context();
  }

  /// Returns when the last statement arrived, in microseconds since 2000-01-01 UTC.
  public long statementMicros() {
    return transaction.times().arrivalMicros();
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
          StatementText text = StatementText.of(sql, part);
          statistics
              .begin(part.statement(), text)
              .run(() -> run(part.statement(), text, client, count == 1, last));
        } catch (SqlError e) {
          throw e.message().equals(NO_PARAMETER) ? Scripts.atFirstParameter(e, sql, part) : e;
        }
      }
      commitImplicit(client);
    } catch (SqlError e) {
      onStatementFailed();
      throw e;
    }
  }

  /// Commits the implicit transaction, if one is in progress.
  public void commitImplicit(Client client) {
    if (!state().isImplicit()) {
      return;
    }
    try (var _ = startStatementTimeout()) {
      replay.run(TransactionReplay.Kind.END, null, 0, transaction::commitImplicit);
      notices.sendTo(client);
    } catch (SqlError e) {
      notices.sendTo(client);
      onStatementFailed();
      throw e;
    }
  }

  /// Sends the client the notices that the current statement has raised so far.
  public void sendNotices(Client client) {
    notices.sendTo(client);
  }

  /// Handles a failed statement: rolls back an implicit transaction, or marks an explicit one as
  /// failed.
  public void onStatementFailed() {
    engine.audit().onErrorReported();
    if (state() == SessionState.EXPLICIT && !transaction.endsWithError()) {
      replay.run(TransactionReplay.Kind.CONTROL, null, 0, transaction::onStatementFailed);
    } else {
      transaction.onStatementFailed();
    }
    if (state() == SessionState.IDLE) {
      replay.reset();
    }
  }

  /// Records the statement's start time, which is also the transaction's if none is in progress.
  public void beginStatement() {
    transaction.beginStatement();
  }

  void run(
      Statement statement,
      @Nullable StatementText text,
      Client client,
      boolean onlyStatement,
      boolean last) {
    runStep(
        statement,
        text,
        0,
        onlyStatement && last,
        client,
        to -> dispatch(statement, to, onlyStatement, last));
  }

  /// Runs a statement under the statement timeout, and records it for a replay unless it is a
  /// statement in autocommit mode.
  ///
  /// @param bytes the size of its parameters
  /// @param alone whether it is the only statement of its message
  void runStep(
      Statement statement,
      @Nullable StatementText text,
      long bytes,
      boolean alone,
      Client client,
      Consumer<Client> work) {
    Consumer<Client> action =
        UtilityStatements.isUtility(statement)
            ? to -> engine.audit().runUtility(statement, () -> work.accept(to))
            : work;
    try (var _ = startStatementTimeout()) {
      // A COPY exchanges data with the client while it runs, so only a replay can repeat it.
      boolean recorded =
          statement instanceof TransactionStatement || statement instanceof DataStatement.Copy;
      if (alone && state() == SessionState.IDLE && !recorded) {
        action.accept(client);
      } else {
        replay.run(TransactionReplay.Kind.of(statement), text, bytes, client, action);
      }
    } catch (SqlError e) {
      notices.sendTo(client);
      throw e;
    }
  }

  /// Parses a parameter that names objects. The statement retains their OIDs, so a replay must find
  /// the same, which it does not for objects that the transaction has created.
  Object resolve(SqlType type, String text) {
    AtomicReference<@Nullable Object> first = new AtomicReference<>();
    return bind(
        TransactionReplay.Kind.CONTROL,
        () -> {
          Object value = executor.parse(type, text);
          if (!first.compareAndSet(null, value) && !value.equals(first.get())) {
            throw new ReplayClient.ResultChanged();
          }
          return value;
        });
  }

  /// Binds a statement or a name. In a transaction that reads the catalog, and can meet a conflict.
  <T> T bind(TransactionReplay.Kind kind, Supplier<T> binding) {
    try (var _ = startStatementTimeout()) {
      if (state() == SessionState.IDLE) {
        return binding.get();
      }
      AtomicReference<@Nullable T> bound = new AtomicReference<>();
      replay.run(kind, null, 0, () -> bound.set(binding.get()));
      return Objects.requireNonNull(bound.get());
    }
  }

  private void dispatch(Statement statement, Client client, boolean onlyStatement, boolean last) {
    switch (statement) {
      case TransactionStatement control ->
          new TransactionStatements(transaction, executor, settings, notices, client).run(control);
      case Statement _ when NamedStatements.executes(statement) -> {
        requireNotAborted();
        execute(() -> named.invocationOf(statement), client, onlyStatement, last);
      }
      case SessionStatement ofSession -> {
        requireNotAborted();
        sessionStatements.run(ofSession, client, onlyStatement);
      }
      case RoutineStatement routine when UtilityStatements.isUtility(routine) ->
          run(routine, List.of(), client, onlyStatement, onlyStatement, last);
      case DataStatement.Copy copy -> {
        requireNotAborted();
        transaction.beginImplicit();
        // Its audit record must be waiting for the outcome before the commit.
        CopyRunner copying = new CopyRunner(engine, executor, settings, client);
        String tag = engine.audit().within(copy, () -> copying.run(copy));
        if (last) {
          transaction.commitImplicit();
        }
        notices.sendTo(client);
        client.done(statistics.completed(tag));
      }
      default -> {
        requireNotAborted();
        execute(() -> withoutParameters(statement), client, onlyStatement, last);
      }
    }
  }

  private void execute(
      Supplier<Invocation> statement, Client client, boolean onlyStatement, boolean last) {
    if (onlyStatement && state() == SessionState.IDLE) {
      runAutocommit(client, () -> runner.execute(statement, client, true, last));
    } else {
      runner.execute(statement, client, false, last);
    }
  }

  private void runAutocommit(Client client, Runnable statement) {
    try {
      replay.runAutocommit(statement);
    } catch (SqlError e) {
      notices.sendTo(client);
      throw e;
    }
  }

  /// Runs a `DO` or a `CALL`.
  ///
  /// @param mayCommit false if its message or batch is one transaction
  void run(
      RoutineStatement routine,
      List<TypedValue> parameters,
      Client client,
      boolean mayCommit,
      boolean onlyStatement,
      boolean last) {
    requireNotAborted();
    Runnable call = () -> runner.executeRoutine(routine, parameters, client, mayCommit, last);
    if (onlyStatement && state() == SessionState.IDLE) {
      runAutocommit(client, call);
    } else {
      call.run();
    }
  }

  /// Runs one statement as a complete message. No implicit transaction is in progress afterwards.
  ///
  /// @param text null for an autocommit statement
  /// @param bytes the size of its parameters
  void runAsMessage(
      Supplier<Invocation> statement, @Nullable StatementText text, long bytes, Client client) {
    beginStatement();
    try (var _ = startStatementTimeout()) {
      requireNotAborted();
      if (state() == SessionState.IDLE) {
        execute(statement, client, true, true);
      } else {
        replay.run(
            TransactionReplay.Kind.STATEMENT,
            text,
            bytes,
            client,
            to -> runner.execute(statement, to, false, true));
      }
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
    transaction.requireNotFailed();
    if (UtilityStatements.isUtility(statement)) {
      return null;
    }
    requireNotAborted();
    return bind(TransactionReplay.Kind.BINDING, () -> executor.prepare(statement, declared));
  }

  /// Checks that a prepared statement can still be bound, and has the columns that it was described
  /// with.
  public void revalidate(Prepared prepared) {
    requireNotAborted();
    var _ =
        bind(
            TransactionReplay.Kind.BINDING,
            () -> {
              engine.revalidate(prepared, context());
              return true;
            });
    if (prepared.isStale()) {
      throw Prepared.resultChanged();
    }
  }

  /// Returns the object through which a protocol describes and runs utility statements.
  public UtilityStatements utilityStatements() {
    return new UtilityStatements(this, executor, cursors, sessionStatements);
  }

  /// Opens the rows of a prepared statement for the router itself. Its transaction is not replayed.
  ///
  /// @param described whether the caller relies on the statement's description of the result
  public Rows open(Prepared prepared, @Nullable Object[] parameters, boolean described) {
    beginStatement();
    requireNotAborted();
    inputs.preventReplay("the router has read in it");
    return openRows(new Invocation(prepared, parameters, described));
  }

  Rows openRows(Invocation statement) {
    transaction.beginImplicit();
    return executor.open(statement);
  }

  /// Returns the execution of a portal of the extended protocol, which has not started.
  ///
  /// @param described whether the client has received the result's description and relies on it
  /// @param batched returns the result if {@link #executeEach} has already run the statement
  public PortalExecution portal(
      Prepared prepared,
      @Nullable StatementText text,
      @Nullable Object[] parameters,
      boolean described,
      Supplier<@Nullable Rows> batched) {
    return new PortalExecution(
        this, replay, new Invocation(prepared, parameters, described), text, batched);
  }

  /// See {@link EngineSession#executeEach}.
  public BatchExecution executeEach(Prepared prepared, List<@Nullable Object[]> parameters) {
    beginStatement();
    BatchExecution batch =
        new BatchExecution(() -> engine.executeEach(prepared, parameters, context()));
    long bytes = parameters.stream().mapToLong(SizeEstimator::of).sum();
    replay.run(TransactionReplay.Kind.STATEMENT, null, bytes, batch::run);
    return batch;
  }

  /// Runs a prepared statement of the extended protocol as an autocommit statement. When this
  /// returns or throws, no implicit transaction is in progress.
  public void runAutocommit(
      Prepared prepared, @Nullable Object[] parameters, boolean described, Client client) {
    runAsMessage(() -> new Invocation(prepared, parameters, described), null, 0, client);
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
    if (context().random() instanceof SessionRandom random) {
      random.forgetSeed();
    }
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

  RecordedInputs inputs() {
    return inputs;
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
      replay.reset();
      settings.memory().close();
      engine.close();
    }
  }
}
