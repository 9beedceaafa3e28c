package io.halcyon.sql.engine;

import io.halcyon.sql.access.Tables;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.Callers.Caller;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.plan.explain.ExecutionProfile;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Dispatches a bound statement to the runner for its kind. The caller has taken its metadata
/// locks.
///
/// @param implicit whether the statement is outside an explicit transaction
/// @param alone whether it is an autocommit statement
record StatementRun(
    StoredEngine engine,
    StoredSession session,
    EngineTransaction now,
    SessionContext context,
    boolean implicit,
    boolean alone) {
  /// @param above the context as the SQL session supplied it
  Rows run(
      PreparedStatement statement,
      @Nullable Object[] parameters,
      MemoryBudget budget,
      SessionContext above) {
    if (!(statement.meaning() instanceof PreparedStatement.OfRefresh refresh)) {
      return start(statement, parameters, budget, above);
    }
    return asOwner(
        refresh.view(),
        above,
        owner ->
            new StatementRun(engine, session, now, session.served(owner, now), implicit, alone)
                .start(statement, parameters, budget, owner));
  }

  /// A materialized view's query is its owner's code, and must not run with the privileges of the
  /// user who refreshes it.
  private Rows asOwner(int view, SessionContext above, Function<SessionContext, Rows> work) {
    Authority.of(now.snapshot(), context).requireOwner(view);
    try {
      return above.services().confinedTo(now.snapshot().owner(view).name(), above, work);
    } finally {
      var _ = session.served(above, now);
    }
  }

  private Rows start(
      PreparedStatement statement,
      @Nullable Object[] parameters,
      MemoryBudget budget,
      SessionContext above) {
    Reach allowed = statement.allowed();
    boolean usesTables = !statement.tables().isEmpty() || !statement.isQuery();
    Caller caller = new Caller(usesTables, allowed, above, new OvertakenScans(budget));
    caller.changes(statement::targets);
    now.tables()
        .onlyReads(
            now.mode().readOnly() || (implicit && statement.isQuery() && allowed != Reach.WRITES));
    boolean call = statement.statement() instanceof RoutineStatement.CallProcedure;
    // Later snapshots must not show other transactions' changes to the rows that this statement
    // modifies.
    boolean amongOthers = now.readsAnew() && (!alone || statement.hasOnlookers());
    if (amongOthers || (implicit && (call || statement.writesInSteps()))) {
      now.writesInSteps();
    }
    if (call) {
      // The body may read from no shard, but must still be the current definition.
      now.confirmation().unlessRead();
    }
    Supplier<Rows> work =
        () -> now.callers().run(caller, () -> run(statement, parameters, budget, caller));
    return now.readsAnew()
            && statement.changesRows()
            && (statement.scans(BoundQuery.Scan::locks) || statement.callsWriters())
        ? now.tables().locks().ofAll(work)
        : work.get();
  }

  private Rows run(
      PreparedStatement statement,
      @Nullable Object[] parameters,
      MemoryBudget budget,
      Caller caller) {
    ExecutionProfile profile =
        statement.meaning() instanceof PreparedStatement.OfExplain
            ? new ExecutionProfile(engine.clock()::monotonicNanos)
            : null;
    boolean overtakable = caller.allowed() == Reach.WRITES && !now.snapshot().routines().isEmpty();
    Tables tables = overtakable ? caller.scans().watching(now.tables()) : now.tables();
    Executor executor = now.executor(tables, budget, statement.plans(), profile);
    List<@Nullable Object> values = new ArrayList<>();
    for (Object parameter : parameters) {
      values.add(parameter);
    }
    EvaluationContext evaluation = executor.context(context, values);
    return switch (statement.meaning()) {
      case PreparedStatement.OfQuery(var query, var changes) when !changes.isEmpty() -> {
        WriteAccess.require(now, statement.statement());
        yield new ChangingStatement(now, executor, evaluation, changes).run(query);
      }
      case PreparedStatement.OfQuery(var query, _) when caller.allowed() == Reach.WRITES ->
          Outcome.selected(statement.columns(), executor.all(query, evaluation));
      case PreparedStatement.OfQuery(var query, _) -> {
        executor.locks().result(query);
        QueryRows rows = new QueryRows(statement.columns(), executor.open(query, evaluation));
        yield new GuardedRows(session, now, caller, new LockingRows(rows, executor.locks()));
      }
      case PreparedStatement.OfChange(var change, var beside) -> {
        WriteAccess.require(now, statement.statement());
        yield new ChangingStatement(now, executor, evaluation, beside).run(change);
      }
      case PreparedStatement.OfExplain(var explained, var options) ->
          new ExplainRunner(
                  now, executor, evaluation, Objects.requireNonNull(profile), engine.clock())
              .run(explained, options);
      case PreparedStatement.OfTableAs as -> {
        WriteAccess.require(now, statement.statement());
        yield new MaterializeRunner(engine, now, budget, alone, values)
            .create(as, executor, evaluation);
      }
      case PreparedStatement.OfRefresh view -> {
        WriteAccess.require(now, statement.statement());
        yield new MaterializeRunner(engine, now, budget, alone, values)
            .refresh(view, executor, evaluation);
      }
      case PreparedStatement.OfLock _ when implicit ->
          throw new SqlError(
              SqlState.NO_ACTIVE_SQL_TRANSACTION,
              "LOCK TABLE can only be used in transaction blocks");
      case PreparedStatement.OfLock(var exclusive) -> {
        if (!exclusive.isEmpty()) {
          WriteAccess.require(now.mode(), "LOCK TABLE");
          now.lock(exclusive, statement.nowait());
        }
        yield Outcome.of("LOCK TABLE");
      }
      case PreparedStatement.OfAnalyze(var analyze) ->
          new AnalyzeRunner(engine, context, session::isCancelled).run(analyze, now);
      case PreparedStatement.OfSchema(DataStatement.Truncate truncate) -> {
        now.changes().statement(evaluation);
        String tag = session.changeSchema(truncate, now, context);
        now.changes().statementEnded();
        yield Outcome.of(tag);
      }
      case PreparedStatement.OfSchema(var change) ->
          Outcome.of(session.changeSchema(change, now, context));
      case PreparedStatement.OfJob(var order) -> {
        if (now.mode().readAt() != null) {
          // The statement would be checked against past privileges.
          throw SqlError.unsupported(order.command() + " JOB as of an earlier time");
        }
        engine
            .jobs()
            .control(order, Authority.of(now.confirmedSnapshot(), context), context.user());
        yield Outcome.of(order.command() + " JOB");
      }
    };
  }
}
