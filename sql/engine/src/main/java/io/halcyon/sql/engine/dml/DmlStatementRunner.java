package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.execute.operator.SharedSpool;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.table.write.UniqueCheck;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// Runs one statement that modifies rows, directly or through data-modifying CTEs. All its parts
/// see the data as it was before the statement. A CTE runs to completion when its rows are first
/// read, unless functions could tell. What remains of the CTEs runs after the main part, last one
/// first, as in PostgreSQL.
public final class DmlStatementRunner implements Executor.CteDmlExecutor {

  private final EngineTransaction transaction;
  private final Executor executor;
  private final EvaluationContext context;
  private final List<BoundQuery.DmlCte> modifyingCtes;
  private final BiFunction<BoundQuery.DmlCte, BatchSource, BatchSource> cteWrapper;
  private final IdentityHashMap<BoundQuery.DmlCte, SharedSpool> cteResults = Maps.fewByIdentity();

  /// @param modifyingCtes the data-modifying CTEs, in textual order
  public DmlStatementRunner(
      EngineTransaction transaction,
      Executor executor,
      EvaluationContext context,
      List<BoundQuery.DmlCte> modifyingCtes) {
    this(transaction, executor, context, modifyingCtes, (_, rows) -> rows);
  }

  /// @param cteWrapper receives each data-modifying CTE with the rows whose reading executes it
  public DmlStatementRunner(
      EngineTransaction transaction,
      Executor executor,
      EvaluationContext context,
      List<BoundQuery.DmlCte> modifyingCtes,
      BiFunction<BoundQuery.DmlCte, BatchSource, BatchSource> cteWrapper) {
    this.cteWrapper = cteWrapper;
    this.transaction = transaction;
    this.executor = executor;
    this.context = context;
    this.modifyingCtes = modifyingCtes;
  }

  /// Runs a DML statement.
  ///
  /// @param mayWriteBlindly whether {@link BlindWritePlanner#admits} has admitted it
  public Rows run(BoundDml dml, boolean mayWriteBlindly) {
    return transaction
        .catalogCheck()
        .runThenVerify(() -> {
          WritePlan plan =
              mayWriteBlindly
                  ? BlindWritePlanner.plan(dml, transaction, context)
                  : WritePlan.READ_FIRST;
          return switch (plan) {
            case WritePlan.Patch patch -> patch(dml, patch);
            case WritePlan.ReadAndWrite(UniqueCheck check) -> readAndWrite(dml, check);
          };
        });
  }

  private Rows patch(BoundDml dml, WritePlan.Patch plan) {
    begin(false, UniqueCheck.IMMEDIATE);
    transaction.tableModifier().rows().patch(plan.table(), plan.key(), plan.patch());
    end();
    SpooledRows none = new SpooledRows(dml.returning().columns(), executor);
    return new Outcome(
        DmlRunner.tag(dml, 1), dml.returning().columns(), none.read(), plan.returningRow());
  }

  private Rows readAndWrite(BoundDml dml, UniqueCheck uniqueCheck) {
    begin(dml instanceof BoundDml.Merge || !modifyingCtes.isEmpty(), uniqueCheck);
    SpooledRows returned = new SpooledRows(dml.returning().columns(), executor);
    String tag =
        runToCompletion(() -> {
          try (var runner = new DmlRunner(dml, transaction, executor, context)) {
            for (Batch rows = runner.next(); rows != null; rows = runner.next()) {
              returned.add(rows);
            }
            return runner.tag();
          }
        });
    return new Outcome(tag, dml.returning().columns(), returned.read(), () -> null);
  }

  /// Runs a query with data-modifying CTEs.
  public Rows run(BoundQuery query) {
    return Outcome.selected(query.columns(), rows(query));
  }

  /// Returns the rows of a query with data-modifying CTEs.
  List<Batch> rows(BoundQuery query) {
    begin(true, UniqueCheck.IMMEDIATE);
    return runToCompletion(() -> executor.all(query, context));
  }

  /// Opens a query. If it has data-modifying CTEs, the whole statement runs when the first row is
  /// read.
  public BatchSource open(BoundQuery query) {
    return modifyingCtes.isEmpty()
        ? executor.openCoalesced(query, context)
        : BatchSource.ofAll(() -> rows(query));
  }

  private void begin(boolean multiPart, UniqueCheck uniqueCheck) {
    executor.setCteDmlExecutor(this);
    if (multiPart) {
      transaction.tableModifier().beginMultiPartStatement(context, uniqueCheck);
    } else {
      transaction.tableModifier().beginStatement(context, uniqueCheck);
    }
  }

  private <R> R runToCompletion(Supplier<R> mainPart) {
    try {
      R result = mainPart.get();
      end();
      return result;
    } catch (RuntimeException e) {
      // Reset the statement state, so that a later function call does not find this statement in
      // progress.
      transaction.tableModifier().beginStatement(context);
      throw e;
    } finally {
      cteResults.values().forEach(SharedSpool::close);
    }
  }

  private void end() {
    for (BoundQuery.DmlCte cte : modifyingCtes.reversed()) {
      results(cte).drain();
    }
    transaction.tableModifier().endStatement(transaction.statementStack()::markRowsDone);
  }

  @Override
  public BatchSource rows(BoundQuery.DmlCte cte) {
    SharedSpool rows = results(cte);
    if (!executor.callOrder().rowByRow()) {
      rows.drain();
    }
    return rows.read();
  }

  private SharedSpool results(BoundQuery.DmlCte cte) {
    return cteResults.computeIfAbsent(
        cte,
        _ ->
            new SharedSpool(
                cteWrapper.apply(cte, new DmlRunner(cte.dml(), transaction, executor, context)),
                BatchSources.types(cte.dml().returning().columns()),
                executor.spillableMemory()));
  }
}
