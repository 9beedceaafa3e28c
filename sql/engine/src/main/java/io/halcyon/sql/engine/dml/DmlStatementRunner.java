package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bind.ScanSearch;
import io.halcyon.sql.bind.TargetTableScans;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.engine.prepare.CommandVisibility;
import io.halcyon.sql.engine.prepare.StatementProperty;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.table.write.UniqueCheck;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Runs one statement that modifies rows, directly or through data-modifying CTEs. All its parts
/// see the data as it was before the statement. A CTE runs to completion when its rows are first
/// read. CTEs that were never read run after the main part, last one first, as in PostgreSQL.
public final class DmlStatementRunner implements Executor.CteDmlExecutor {
  private static final StatementProperty DEFERS_WRITES = new StatementProperty();

  private final EngineTransaction transaction;
  private final Executor executor;
  private final EvaluationContext context;
  private final List<BoundQuery.DmlCte> modifyingCtes;
  private final BiConsumer<BoundQuery.DmlCte, Runnable> cteWrapper;
  private final IdentityHashMap<BoundQuery.DmlCte, SpooledRows> cteResults = Maps.fewByIdentity();

  /// @param modifyingCtes the data-modifying CTEs, in textual order
  public DmlStatementRunner(
      EngineTransaction transaction,
      Executor executor,
      EvaluationContext context,
      List<BoundQuery.DmlCte> modifyingCtes) {
    this(transaction, executor, context, modifyingCtes, (_, execution) -> execution.run());
  }

  /// @param cteWrapper receives each data-modifying CTE with an action that it must run to execute
  ///   the CTE
  public DmlStatementRunner(
      EngineTransaction transaction,
      Executor executor,
      EvaluationContext context,
      List<BoundQuery.DmlCte> modifyingCtes,
      BiConsumer<BoundQuery.DmlCte, Runnable> cteWrapper) {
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
    begin(
        DEFERS_WRITES.holds(
            dml, transaction.snapshot(), context.executorState(), () -> mustDeferWrites(dml)),
        uniqueCheck);
    SpooledRows returned = new SpooledRows(dml.returning().columns(), executor);
    DmlRunner runner = new DmlRunner(transaction, executor, context, returned::add);
    String tag = runToCompletion(() -> runner.run(dml));
    return new Outcome(tag, dml.returning().columns(), returned.read(), () -> null);
  }

  /// Runs a query with data-modifying CTEs.
  public Rows run(BoundQuery query) {
    return Outcome.selected(query.columns(), rows(query));
  }

  /// Returns the rows of a query with data-modifying CTEs.
  List<Batch> rows(BoundQuery query) {
    begin(!mayShowWrites(query), UniqueCheck.IMMEDIATE);
    return runToCompletion(() -> executor.all(query, context));
  }

  /// Opens a query. If it has data-modifying CTEs, the whole statement runs when the first row is
  /// read.
  public BatchSource open(BoundQuery query) {
    return modifyingCtes.isEmpty()
        ? executor.open(query, context)
        : BatchSource.ofAll(() -> rows(query));
  }

  private boolean mustDeferWrites(BoundDml dml) {
    return dml instanceof BoundDml.Merge
        || !modifyingCtes.isEmpty()
        || TargetTableScans.isTargetReadByExpressions(dml)
        || (CommandVisibility.withTriggers(transaction.snapshot(), dml).requiresDeferredWrites()
            && !new RowAtATimeSource(transaction, executor, context).isObserved(dml));
  }

  /// Returns whether the query has a single CTE whose writes functions must see and no other part
  /// can see.
  private boolean mayShowWrites(BoundQuery query) {
    if (modifyingCtes.size() != 1) {
      return false;
    }
    BoundDml dml = modifyingCtes.getFirst().dml();
    CatalogSnapshot catalog = transaction.snapshot();
    return CommandVisibility.withTriggers(catalog, dml)
            .and(CommandVisibility.ofCalls(catalog, () -> UserCalls.in(query)))
            .and(CommandVisibility.ofCalls(catalog, () -> UserCalls.in(dml.source())))
            .seesEarlierRows()
        && !TargetTableScans.isTargetReadByExpressions(dml)
        && !ScanSearch.any(query, TargetTableScans.ofTarget(dml));
  }

  private void begin(boolean deferWrites, UniqueCheck uniqueCheck) {
    executor.setCteDmlExecutor(this);
    if (deferWrites) {
      transaction
          .statementStack()
          .deferWritesTo(transaction.tableModifier().beginMultiPartStatement(context, uniqueCheck));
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
    }
  }

  private void end() {
    for (BoundQuery.DmlCte cte : modifyingCtes.reversed()) {
      rows(cte).close();
    }
    transaction.tableModifier().endStatement(transaction.statementStack()::markRowsDone);
  }

  @Override
  public BatchSource rows(BoundQuery.DmlCte cte) {
    SpooledRows rows = cteResults.get(cte);
    if (rows == null) {
      rows = new SpooledRows(cte.dml().returning().columns(), executor);
      DmlRunner runner = new DmlRunner(transaction, executor, context, rows::add);
      cteWrapper.accept(cte, () -> runner.run(cte.dml()));
      cteResults.put(cte, rows);
    }
    return rows.read();
  }
}
