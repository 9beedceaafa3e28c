package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.bind.OwnRows;
import io.halcyon.sql.bind.ScanSearch;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Runs one statement that modifies rows, directly or through data-modifying CTEs. All its parts
/// see the data as it was before the statement. A CTE runs to completion when its rows are first
/// read. CTEs that were never read run after the main part, last one first, as in PostgreSQL.
final class ChangingStatement implements Executor.ChangedRows {
  private final EngineTransaction transaction;
  private final Executor executor;
  private final EvaluationContext context;
  private final List<BoundQuery.Changed> beside;
  private final BiConsumer<BoundQuery.Changed, Runnable> watch;
  private final IdentityHashMap<BoundQuery.Changed, SpooledRows> made = Maps.fewByIdentity();

  /// @param beside the data-modifying CTEs, in textual order
  ChangingStatement(
      EngineTransaction transaction,
      Executor executor,
      EvaluationContext context,
      List<BoundQuery.Changed> beside) {
    this(transaction, executor, context, beside, (_, making) -> making.run());
  }

  /// @param watch receives each data-modifying CTE with an action that it must run to execute the
  ///   CTE
  ChangingStatement(
      EngineTransaction transaction,
      Executor executor,
      EvaluationContext context,
      List<BoundQuery.Changed> beside,
      BiConsumer<BoundQuery.Changed, Runnable> watch) {
    this.watch = watch;
    this.transaction = transaction;
    this.executor = executor;
    this.context = context;
    this.beside = beside;
  }

  /// Runs a DML statement.
  Rows run(BoundChange change) {
    begin(mustHoldWrites(change));
    SpooledRows returned = new SpooledRows(change.returning().columns(), executor);
    ChangeRunner runner = new ChangeRunner(transaction, executor, context, returned::add);
    String tag = transaction.confirmation().after(() -> toItsEnd(() -> runner.run(change)));
    return new Outcome(
        tag,
        change.returning().columns(),
        returned.read(),
        transaction.changes().presumed()::returned);
  }

  /// Runs a query with data-modifying CTEs.
  Rows run(BoundQuery query) {
    return Outcome.selected(query.columns(), rows(query));
  }

  /// Returns the rows of a query with data-modifying CTEs.
  List<Batch> rows(BoundQuery query) {
    begin(!mayShowWrites(query));
    return toItsEnd(() -> executor.all(query, context));
  }

  /// Opens a query. If it has data-modifying CTEs, the whole statement runs when the first row is
  /// read.
  BatchSource open(BoundQuery query) {
    return beside.isEmpty() ? executor.open(query, context) : BatchSource.ofAll(() -> rows(query));
  }

  private boolean mustHoldWrites(BoundChange change) {
    return change instanceof BoundChange.Merge
        || !beside.isEmpty()
        || OwnRows.areReadBy(change)
        || (Onlookers.withTriggers(transaction.snapshot(), change).wantWritesHeld()
            && !new RowByRow(transaction.snapshot(), executor, context).isObserved(change));
  }

  /// Returns whether the query has a single CTE whose writes functions must see and no other part
  /// can see.
  private boolean mayShowWrites(BoundQuery query) {
    if (beside.size() != 1) {
      return false;
    }
    BoundChange change = beside.getFirst().change();
    CatalogSnapshot catalog = transaction.snapshot();
    return Onlookers.withTriggers(catalog, change)
            .and(Onlookers.among(catalog, () -> UserCalls.in(query)))
            .and(Onlookers.among(catalog, () -> UserCalls.in(change.source())))
            .ofEarlierRows()
        && !OwnRows.areReadBy(change)
        && !ScanSearch.any(query, OwnRows.ofTarget(change));
  }

  private void begin(boolean ofParts) {
    executor.makeChanges(this);
    if (ofParts) {
      transaction.callers().holdsBack(transaction.changes().statementOfParts(context));
    } else {
      transaction.changes().statement(context);
    }
  }

  private <R> R toItsEnd(Supplier<R> own) {
    try {
      R result = own.get();
      end();
      return result;
    } catch (RuntimeException e) {
      // Reset the statement state, so that a later function call does not find this statement in
      // progress.
      transaction.changes().statement(context);
      throw e;
    }
  }

  private void end() {
    for (BoundQuery.Changed changed : beside.reversed()) {
      rows(changed).close();
    }
    transaction.changes().statementEnded(transaction.callers()::settled);
  }

  @Override
  public BatchSource rows(BoundQuery.Changed changed) {
    SpooledRows rows = made.get(changed);
    if (rows == null) {
      rows = new SpooledRows(changed.change().returning().columns(), executor);
      ChangeRunner runner = new ChangeRunner(transaction, executor, context, rows::add);
      watch.accept(changed, () -> runner.run(changed.change()));
      made.put(changed, rows);
    }
    return rows.read();
  }
}
