package io.halcyon.sql.engine.dml;

import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.expression.ScannedRelations;
import io.halcyon.sql.ddl.relation.Materializer;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.TransactionFactory;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.CallOrder;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.plan.optimizer.PlanCache;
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
/// @param autocommit whether the statement is an autocommit statement
/// @param parameters the statement's parameter values
public record MaterializeRunner(
    TransactionFactory transactions,
    LocalStatistics counters,
    EngineTransaction transaction,
    MemoryBudget budget,
    boolean autocommit,
    List<@Nullable Object> parameters) {
  public Rows create(
      PreparedStatement.OfTableAs as, Executor executor, EvaluationContext evaluation) {
    BoundQuery query = as.query();
    DmlStatementRunner dmlRunner =
        new DmlStatementRunner(transaction, executor, evaluation, as.modifyingCtes());
    return run(
        query,
        autocommit
            && as.modifyingCtes().isEmpty()
            && !transaction.snapshot().routines().mayWrite(UserCalls.in(query)),
        () -> dmlRunner.open(query),
        executor.callOrder(),
        evaluation,
        rows -> materializer(evaluation).create(as.statement(), query.columns(), rows, evaluation));
  }

  public Rows refresh(
      PreparedStatement.OfRefresh view, Executor executor, EvaluationContext evaluation) {
    return run(
        view.query(),
        autocommit,
        () -> executor.open(view.query(), evaluation),
        executor.callOrder(),
        evaluation,
        rows -> materializer(evaluation).refresh(view.statement(), view.view(), rows, evaluation));
  }

  private Materializer materializer(EvaluationContext evaluation) {
    return new Materializer(
        transaction, evaluation.session(), transaction.engineStorage(), this::load);
  }

  private long load(int table, Supplier<@Nullable Batch> batches, EvaluationContext evaluation) {
    transaction.ddlLocks().serializer().lockLatestEdits();
    transaction.statementStack().alters(id -> id == table, _ -> false);
    long count = 0;
    try (RowLoad load =
        RowLoad.materializing(transaction, transaction.engineStorage(), table, evaluation)) {
      for (Batch batch = batches.get(); batch != null; batch = batches.get()) {
        load.add(batch);
        count += batch.size();
      }
      load.finish();
    }
    transaction
        .tables()
        .counts()
        .wrote(transaction.snapshot().table(table), Counter.INSERTED, count);
    return count;
  }

  /// @param openInTransaction opens the query in the statement's own transaction
  /// @param storing stores the rows, given a supplier that opens the query
  private Rows run(
      BoundQuery query,
      boolean mayUseSeparateSnapshot,
      Supplier<BatchSource> openInTransaction,
      CallOrder order,
      EvaluationContext evaluation,
      Function<Supplier<BatchSource>, Rows> storing) {
    transaction.catalog().beginDdl();
    if (!mayUseSeparateSnapshot || ScannedRelations.locksRows(query) || readsTemporary(query)) {
      return storing.apply(() ->
          new Unvalidated(transaction, transaction.withoutForcedValidation(openInTransaction)));
    }
    EngineTransaction snapshotReader =
        transactions.beginReadOnlyWithoutLease(transaction.snapshot().database().id());
    try {
      CatalogSnapshot bound = transaction.snapshot();
      for (int id : ScannedRelations.of(query)) {
        if (bound.find(id) instanceof TableDescriptor table
            && !bound.sameTable(id, snapshotReader.snapshot())) {
          throw SchemaConflicts.changedMeanwhile(table);
        }
      }
      snapshotReader
          .tables()
          .counts()
          .countIn(counters.database(transaction.snapshot().database().id()));
      Executor executor =
          snapshotReader.executor(snapshotReader.tables(), budget, new PlanCache(null), null);
      executor.setCallOrder(order);
      EvaluationContext ofQuery = executor.context(evaluation.session(), parameters);
      return storing.apply(() -> executor.open(query, ofQuery));
    } finally {
      snapshotReader.storage().rollback();
    }
  }

  private boolean readsTemporary(BoundQuery query) {
    return ScannedRelations.of(query).stream()
        .anyMatch(id -> SchemaDescriptor.isTemporary(transaction.snapshot().find(id)));
  }

  /// Rows whose reads are validated only as the isolation level requires, although the transaction
  /// runs DDL.
  private record Unvalidated(EngineTransaction transaction, BatchSource rows)
      implements BatchSource {
    @Override
    public @Nullable Batch next() {
      return transaction.withoutForcedValidation(rows::next);
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
