package io.halcyon.sql.session;

import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRandom;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.plpgsql.interpreter.CallStack;
import io.halcyon.sql.plpgsql.interpreter.RoutineHost;
import io.halcyon.sql.plpgsql.interpreter.RoutineStatementCache;
import io.halcyon.sql.plpgsql.interpreter.VariableResolver;
import io.halcyon.sql.settings.ParsedSettings;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.CommitActions;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.StatementExecutor;
import io.halcyon.sql.statement.TransactionControl;
import io.halcyon.sql.type.SqlType;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The part of a session that routines run in: its settings, transaction, cursors and prepared
/// statements, without a client. A {@link SqlSession} has one, and so has each sandboxed function.
/// Owned by one thread.
public final class RoutineSession implements RoutineHost {
  private final StatementExecutor engine;
  private final Settings settings;
  private final Identity identity;
  private final Sessions sessions;
  private final Notices notices;
  private final SessionTransaction transaction;
  private final SessionExecutor executor;
  private final TransactionalStatements transactional;
  private final NamedStatements named;
  private final CursorStatements cursors;
  private final RecordedInputs inputs;
  private final RandomGenerator random;
  private final CallStack callStack = new CallStack();

  /// @param onTransactionEnd is told whether the transaction has committed
  /// @throws SqlError 53200 if there is no memory for the settings
  RoutineSession(
      StatementExecutor engine,
      TransactionControl control,
      Supplier<CommitActions> commitActions,
      Settings settings,
      Identity identity,
      LongSupplier nowMicros,
      Supplier<Timeouts.Watch> statementTimeout,
      Sessions sessions,
      PreparedMemory memory,
      RecordedInputs inputs,
      Consumer<Boolean> onTransactionEnd) {
    settings.memory().reserveFrom(memory);
    this.engine = engine;
    this.settings = settings;
    this.identity = identity;
    this.sessions = sessions;
    this.inputs = inputs;
    engine.audit().attach(identity.auditHook(), settings, callStack::running);
    this.random = new SessionRandom(inputs);
    this.notices = new Notices(settings);
    this.transaction =
        new SessionTransaction(
            control,
            settings,
            notices,
            this::context,
            statementTimeout,
            nowMicros,
            inputs,
            new SessionTransaction.Listener() {
              @Override
              public void onEnd(boolean committed) {
                onTransactionEnd.accept(committed);
                cursors().forgetClosed();
              }

              @Override
              public void onRollbackToSavepoint() {
                cursors().forgetClosed();
              }
            });
    this.executor = new SessionExecutor(engine, transaction, this::context, statementTimeout);
    this.transactional =
        new TransactionalStatements(settings, transaction, executor, commitActions);
    this.named = new NamedStatements(executor, transaction.times()::arrivalMicros, memory, inputs);
    this.cursors = new CursorStatements(executor, transaction, memory, inputs);
  }

  /// Returns a session that has no stored data, no clock, no timeouts and no view of other
  /// sessions.
  ///
  /// @param commitActions throws the error for `SET CONSTRAINTS` and `NOTIFY`
  public static RoutineSession withoutStorage(
      StatementExecutor engine,
      Supplier<CommitActions> commitActions,
      Settings settings,
      Identity identity) {
    return new RoutineSession(
        engine,
        NoStorageTransactions.INSTANCE,
        commitActions,
        settings,
        identity,
        () -> 0,
        () -> () -> {},
        Sessions.NONE,
        PreparedMemory.ofHeap(),
        RecordedInputs.NONE,
        _ -> {});
  }

  /// Undoes what a routine has set, and drops its notices.
  public void rollBackSettings() {
    transaction.onStatementFailed();
  }

  @Override
  public SessionContext context(@Nullable VariableResolver variables) {
    ParsedSettings parsed = settings.parsed();
    return new SessionContext(
        new StatementSettings(settings, parsed, settings.frame()),
        transaction.times().current(),
        parsed.securityContext().user(),
        identity.database(),
        parsed.searchPath(),
        random,
        new SqlSessionServices(this, engine, settings, identity, sessions, notices, variables));
  }

  @Override
  public StatementExecutor engine() {
    return engine;
  }

  @Override
  public Settings settings() {
    return settings;
  }

  @Override
  public CursorStatements cursors() {
    return cursors;
  }

  @Override
  public RoutineStatementCache statementCache() {
    return named.ofRoutines();
  }

  @Override
  public CallStack callStack() {
    return callStack;
  }

  @Override
  public String sessionUser() {
    return identity.user();
  }

  @Override
  public <T> T lookUp(Function<SessionContext, T> lookup) {
    return executor.lookUp(lookup);
  }

  @Override
  public Object parse(SqlType type, String text) {
    return executor.parse(type, text);
  }

  @Override
  public void savepoint(String name) {
    transaction.savepoint(name);
  }

  @Override
  public void rollbackTo(String name) {
    transaction.rollbackTo(name);
  }

  @Override
  public void release(String name) {
    transaction.release(name);
  }

  @Override
  public boolean isUtility(Statement statement) {
    return UtilityStatements.isUtility(statement);
  }

  @Override
  public void runUtility(SessionStatement statement, @Nullable Client client) {
    engine.audit().runUtility(statement, () -> dispatch(statement, client));
  }

  private void dispatch(SessionStatement statement, @Nullable Client client) {
    switch (statement) {
      case SessionStatement.Set set -> transactional.set(set, client, true);
      case SessionStatement.Reset(_, String name) -> transactional.reset(name);
      case SessionStatement.SetConstraints set -> transactional.setConstraints(set, client, true);
      case SessionStatement.Notify notify -> transactional.notifyChannel(notify);
      default -> throw new IllegalArgumentException("a routine cannot run " + statement);
    }
  }

  @Override
  public Rows openUtility(Statement statement) {
    if (!NamedStatements.executes(statement)) {
      throw SqlError.unsupported("this statement in DO or a function");
    }
    Invocation invocation = named.invocationOf(statement);
    return engine.execute(invocation.prepared(), invocation.parameters(), context());
  }

  @Override
  public Statement statementOf(SessionStatement.Execute execute) {
    return named.statementOf(execute);
  }

  @Override
  public void sendNotices(Client client) {
    notices.sendTo(client);
  }

  SessionTransaction transaction() {
    return transaction;
  }

  SessionExecutor executor() {
    return executor;
  }

  TransactionalStatements transactional() {
    return transactional;
  }

  NamedStatements named() {
    return named;
  }

  RecordedInputs inputs() {
    return inputs;
  }

  Notices notices() {
    return notices;
  }
}
