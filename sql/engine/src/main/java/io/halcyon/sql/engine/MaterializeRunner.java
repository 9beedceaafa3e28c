package io.halcyon.sql.engine;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.plan.optimizer.PlanCache;
import io.halcyon.sql.schema.Materializer;
import io.halcyon.sql.schema.Uses;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs `CREATE TABLE AS`, `CREATE` and `REFRESH MATERIALIZED VIEW`.
///
/// An autocommit statement reads from a separate snapshot, so it neither waits for concurrent
/// writers nor conflicts with them. In an explicit transaction or a multi-statement message, it
/// reads like any other statement.
///
/// @param alone whether the statement is an autocommit statement
/// @param parameters the statement's parameter values
record MaterializeRunner(
    StoredEngine engine,
    EngineTransaction now,
    MemoryBudget budget,
    boolean alone,
    List<@Nullable Object> parameters) {
  Rows create(PreparedStatement.OfTableAs as, Executor executor, EvaluationContext evaluation) {
    BoundQuery query = as.query();
    ChangingStatement own = new ChangingStatement(now, executor, evaluation, as.changes());
    return run(
        query,
        alone && as.changes().isEmpty(),
        () -> own.open(query),
        evaluation,
        rows -> materializer(evaluation).create(as.statement(), query.columns(), rows, evaluation));
  }

  Rows refresh(PreparedStatement.OfRefresh view, Executor executor, EvaluationContext evaluation) {
    return run(
        view.query(),
        alone,
        () -> executor.open(view.query(), evaluation),
        evaluation,
        rows -> materializer(evaluation).refresh(view.statement(), view.view(), rows, evaluation));
  }

  private Materializer materializer(EvaluationContext evaluation) {
    return new Materializer(now, evaluation.session(), engine.storage(), this::load);
  }

  private long load(int table, Supplier<@Nullable Batch> batches, EvaluationContext evaluation) {
    long count = 0;
    try (RowLoad load = RowLoad.rewriting(now, engine.storage(), table, evaluation)) {
      for (Batch batch = batches.get(); batch != null; batch = batches.get()) {
        load.add(batch);
        count += batch.size();
      }
      load.finish();
    }
    now.tables().counts().wrote(now.snapshot().table(table), Counter.INSERTED, count);
    return count;
  }

  /// @param within opens the query in the statement's own transaction
  /// @param storing stores the rows, given a supplier that opens the query
  private Rows run(
      BoundQuery query,
      boolean mayReadBeside,
      Supplier<BatchSource> within,
      EvaluationContext evaluation,
      Function<Supplier<BatchSource>, Rows> storing) {
    now.changesSchema();
    if (!mayReadBeside || Uses.locks(query) || readsTemporary(query)) {
      return storing.apply(() -> new Unvalidated(now, now.byIsolation(within)));
    }
    EngineTransaction beside = engine.lookWithoutLease(now.snapshot().database().id());
    try {
      if (beside.snapshot().version() != now.snapshot().version()) {
        throw SchemaConflicts.changedMeanwhile();
      }
      beside.tables().counts().countIn(engine.counters().database(now.snapshot().database().id()));
      Executor executor = beside.executor(beside.tables(), budget, new PlanCache(null), null);
      EvaluationContext ofQuery = executor.context(evaluation.session(), parameters);
      return storing.apply(() -> executor.open(query, ofQuery));
    } finally {
      beside.storage().rollback();
    }
  }

  private boolean readsTemporary(BoundQuery query) {
    return Uses.of(query).stream()
        .anyMatch(id -> SchemaDescriptor.isTemporary(now.snapshot().find(id)));
  }

  /// Rows whose reads are validated only as the isolation level requires, although the transaction
  /// runs DDL.
  private record Unvalidated(EngineTransaction now, BatchSource rows) implements BatchSource {
    @Override
    public @Nullable Batch next() {
      return now.byIsolation(rows::next);
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
