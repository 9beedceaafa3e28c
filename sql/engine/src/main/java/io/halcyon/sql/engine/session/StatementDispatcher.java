package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.dml.DmlStatementRunner;
import io.halcyon.sql.engine.dml.MaterializeRunner;
import io.halcyon.sql.engine.maintenance.AnalyzeRunner;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.prepare.SimpleExpression;
import io.halcyon.sql.engine.prepare.StatementPreparer;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.StatementFrame;
import io.halcyon.sql.engine.transaction.StatementStack;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.engine.transaction.WriteAccess;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.CallOrder;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.plan.explain.ExecutionProfile;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.StatementOptions;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Dispatches a session's bound statements to the runner for their kind. The caller has taken their
/// metadata locks. Owned by the session's thread.
record StatementDispatcher(
    StatementScope scope,
    DdlRunner ddl,
    AnalyzeRunner analyzer,
    JobControl jobs,
    TransactionFactory transactions,
    LocalStatistics counters,
    PhysicalClock clock,
    BooleanSupplier cancelled) {
  /// What the session has decided about one execution of a statement.
  ///
  /// @param context the statement's context, with the engine's services
  /// @param mayWriteBlindly whether it may skip reads, if it is a DML statement
  /// @param simple the statement as an expression; null if it runs by a plan
  record Execution(
      EngineTransaction transaction,
      SessionContext context,
      StatementOptions options,
      boolean mayWriteBlindly,
      @Nullable SimpleExpression simple) {
    Execution in(SessionContext other) {
      return new Execution(transaction, other, options, mayWriteBlindly, simple);
    }
  }

  /// @param sessionContext the context as the SQL session supplied it
  Rows run(
      Execution execution,
      PreparedStatement statement,
      @Nullable Object[] parameters,
      MemoryBudget budget,
      SessionContext sessionContext) {
    if (!(statement.bound() instanceof PreparedStatement.OfRefresh refresh)) {
      Supplier<Rows> start = () -> start(execution, statement, parameters, budget, sessionContext);
      return execution.transaction().hasSnapshotPerStatement()
          ? StatementRestarts.run(
              scope, execution.transaction(), statement, sessionContext.services().inputs(), start)
          : start.get();
    }
    return asOwner(
        execution,
        refresh.view(),
        sessionContext,
        owner ->
            start(
                execution.in(scope.withServices(owner, execution.transaction())),
                statement,
                parameters,
                budget,
                owner));
  }

  /// A materialized view's query is its owner's code, and must not run with the privileges of the
  /// user who refreshes it.
  private Rows asOwner(
      Execution execution,
      int view,
      SessionContext sessionContext,
      Function<SessionContext, Rows> work) {
    EngineTransaction transaction = execution.transaction();
    PrivilegeChecker.of(transaction.snapshot(), execution.context()).requireOwner(view);
    try {
      return sessionContext
          .services()
          .roleSwitch()
          .confinedTo(transaction.snapshot().owner(view).name(), sessionContext, work);
    } finally {
      var _ = scope.withServices(sessionContext, transaction);
    }
  }

  /// Runs `LOCK TABLE` in an exclusive mode. DDL that it waits for may give the names to other
  /// tables, so it binds them again.
  private static void lockExclusive(
      PreparedStatement statement, EngineTransaction transaction, SessionContext context) {
    WriteAccess.require(transaction.mode(), "LOCK TABLE");
    PreparedStatement.BoundForm locked = null;
    PreparedStatement.BoundForm wanted = statement.bound();
    while (!wanted.equals(locked) && wanted instanceof PreparedStatement.OfLock lock) {
      transaction
          .explicitLocks()
          .lockTablesExclusive(lock.exclusive(), lock.mode(), statement.nowait());
      locked = lock;
      wanted =
          new StatementPreparer(List.of(), context, transaction)
              .prepare(statement.statement())
              .bound();
    }
  }

  private Rows start(
      Execution execution,
      PreparedStatement statement,
      @Nullable Object[] parameters,
      MemoryBudget budget,
      SessionContext sessionContext) {
    EngineTransaction transaction = execution.transaction();
    Reach allowed = statement.allowedAccess();
    boolean usesTables = !statement.tables().isEmpty() || !statement.isQuery();
    StatementFrame frame =
        new StatementFrame(
            usesTables,
            allowed,
            sessionContext,
            execution.options().isImplicit() && statement.isQuery() && allowed != Reach.WRITES,
            () ->
                !execution.options().isAutocommit()
                    || statement.mayWriteWhatItReads(execution.mayWriteBlindly()));
    frame.targets(statement::targets);
    frame.setUpdate(statement.isUpdate());
    if (statement.callsStableReaders()) {
      frame.callsStableReaders();
    }
    boolean call = statement.statement() instanceof RoutineStatement.CallProcedure;
    // Later snapshots must not show other transactions' changes to the rows that this statement
    // modifies.
    if (!execution.options().isAutocommit()
        || call
        || statement.writesInSteps()
        || (transaction.hasSnapshotPerStatement() && statement.hasFunctionsReadingItsWrites())) {
      transaction.lockRowsEagerly();
    }
    if (call) {
      // The body may read from no shard, but must still be the current definition.
      transaction.catalogCheck().verifyIfUnconfirmed();
    }
    Supplier<Rows> work = () -> open(execution, statement, parameters, budget, frame);
    return transaction.hasSnapshotPerStatement()
            && statement.modifiesRows()
            && (statement.locksRows() || statement.callsWriters())
        ? transaction.tables().locks().lockingAllRows(work)
        : work.get();
  }

  /// Starts a statement, which ends at once unless its rows are read later.
  private Rows open(
      Execution execution,
      PreparedStatement statement,
      @Nullable Object[] parameters,
      MemoryBudget budget,
      StatementFrame frame) {
    StatementStack stack = execution.transaction().statementStack();
    stack.open(frame);
    Rows rows = null;
    try {
      rows = stack.resume(frame, () -> runByKind(execution, statement, parameters, budget, frame));
      return rows;
    } finally {
      if (!(rows instanceof ScopedRows)) {
        stack.close(frame);
      }
    }
  }

  private Rows runByKind(
      Execution execution,
      PreparedStatement statement,
      @Nullable Object[] parameters,
      MemoryBudget budget,
      StatementFrame frame) {
    EngineTransaction transaction = execution.transaction();
    SessionContext context = execution.context();
    SimpleExpression simple = execution.simple();
    if (simple != null) {
      statement.plans().executorState().beginExecution();
      Batch row = new Batch(1, List.of(simple.evaluate(context, parameters, budget)));
      return Outcome.of("SELECT 1", statement.columns(), List.of(row));
    }
    ExecutionProfile profile =
        statement.bound() instanceof PreparedStatement.OfExplain
            ? new ExecutionProfile(clock::monotonicNanos)
            : null;
    CallOrder calls = statement.callOrder();
    Tables tables = transaction.tables().asOf(frame.command(), calls);
    Executor executor = transaction.executor(tables, budget, statement.plans(), profile);
    executor.setCallOrder(calls);
    executor.optimizer().beginExecution(context, parameters.length > 0);
    List<@Nullable Object> values = new ArrayList<>();
    for (Object parameter : parameters) {
      values.add(parameter);
    }
    EvaluationContext evaluation = executor.context(context, values);
    return switch (statement.bound()) {
      case PreparedStatement.OfQuery(var query, var modifyingCtes)
          when !modifyingCtes.isEmpty() -> {
        WriteAccess.require(transaction, statement.statement());
        yield new DmlStatementRunner(transaction, executor, evaluation, modifyingCtes).run(query);
      }
      case PreparedStatement.OfQuery(var query, _) when !statement.isQueryOrDml() ->
          Outcome.selected(statement.columns(), executor.all(query, evaluation));
      case PreparedStatement.OfQuery(var query, _) -> {
        // A cursor reads the settings and the role with which it is first fetched.
        boolean lazy = !execution.options().isImplicit() && !statement.locksRows();
        ScopedRows rows =
            new ScopedRows(
                scope,
                transaction,
                frame,
                QueryRows.open(
                    query,
                    statement.columns(),
                    executor,
                    evaluation,
                    lazy,
                    frame.allowed() == Reach.WRITES));
        if (transaction.hasSnapshotPerStatement() && !statement.isTableless()) {
          transaction.statementStack().snapshots().addCursor(frame, rows::currentSnapshot);
        }
        yield rows;
      }
      case PreparedStatement.OfDml(var dml, var modifyingCtes) -> {
        WriteAccess.require(transaction, statement.statement());
        yield new DmlStatementRunner(transaction, executor, evaluation, modifyingCtes)
            .run(dml, execution.mayWriteBlindly());
      }
      case PreparedStatement.OfExplain(var explained, var options) ->
          new ExplainRunner(
                  transaction, executor, evaluation, Objects.requireNonNull(profile), clock)
              .run(explained, options);
      case PreparedStatement.OfTableAs as -> {
        WriteAccess.require(transaction, statement.statement());
        yield new MaterializeRunner(
                transactions,
                counters,
                transaction,
                budget,
                execution.options().isAutocommit(),
                values)
            .create(as, executor, evaluation);
      }
      case PreparedStatement.OfRefresh view -> {
        WriteAccess.require(transaction, statement.statement());
        yield new MaterializeRunner(
                transactions,
                counters,
                transaction,
                budget,
                execution.options().isAutocommit(),
                values)
            .refresh(view, executor, evaluation);
      }
      case PreparedStatement.OfLock _ when execution.options().isImplicit() ->
          throw new SqlError(
              SqlState.NO_ACTIVE_SQL_TRANSACTION,
              "LOCK TABLE can only be used in transaction blocks");
      case PreparedStatement.OfLock lock -> {
        transaction.explicitLocks().onLockTable(lock.mode());
        if (lock.mode().isExclusive()) {
          lockExclusive(statement, transaction, context);
        }
        yield Outcome.of("LOCK TABLE");
      }
      case PreparedStatement.OfAnalyze(var analyze) ->
          analyzer.run(analyze, transaction, context, cancelled);
      case PreparedStatement.OfDdl(DataStatement.Truncate truncate) -> {
        transaction.tableModifier().beginStatement(evaluation);
        String tag = ddl.run(truncate, transaction, context);
        transaction.tableModifier().endStatement();
        yield Outcome.of(tag);
      }
      case PreparedStatement.OfDdl(ObjectStatement.CreateDatabase create) ->
          Outcome.of(new DatabaseStatements(ddl, jobs).create(create, transaction, context));
      case PreparedStatement.OfDdl(DataStatement.Update update) ->
          Outcome.of(
              new DatabaseStatements(ddl, jobs).update(update, parameters, transaction, context));
      case PreparedStatement.OfDdl(var change) -> Outcome.of(ddl.run(change, transaction, context));
      case PreparedStatement.OfJob(var order) ->
          new JobStatements(jobs, ddl.current()).run(order, transaction, context);
    };
  }
}
