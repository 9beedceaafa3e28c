package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.engine.prepare.DmlTargets;
import io.halcyon.sql.engine.prepare.StatementProperty;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/// Decides whether a DML operation takes its source rows in batches or one at a time, and reads
/// them.
record DmlSource(
    BoundDml dml, CatalogSnapshot catalog, Executor executor, EvaluationContext context) {
  private static final StatementProperty SHARES_STATE = new StatementProperty();
  private static final StatementProperty NEEDS_ROW_ORDER = new StatementProperty();

  /// Returns whether each row must be written before the calls for the next.
  boolean isRowByRow() {
    return executor.callOrder().rowByRow()
        || SHARES_STATE.holds(dml, catalog, context.executorState(), this::sharesStateWithWrites);
  }

  /// Returns whether the calls that produce an insert's rows must be evaluated row by row. The rows
  /// may still be written together.
  boolean needsRowOrder(BoundDml.Insert insert) {
    return NEEDS_ROW_ORDER.holds(
        insert,
        catalog,
        context.executorState(),
        () ->
            VolatileCalls.in(insert.source())
                .and(insert.values())
                .shareState(catalog.routines()::usesSequences));
  }

  /// Returns whether an expression evaluated when a row is written (`SET`, `RETURNING`, a trigger)
  /// depends on other calls for that row through a sequence.
  private boolean sharesStateWithWrites() {
    List<BoundExpression> computed = dml.computed();
    List<BoundExpression> late = new ArrayList<>(computed);
    if (dml instanceof BoundDml.Insert insert) {
      insert.values().forEach(late::remove);
    }
    boolean triggered =
        Lists.any(DmlTargets.betweenRows(catalog, dml), catalog.routines()::readsSequences);
    if (!triggered && VolatileCalls.in(late).isEmpty()) {
      return false;
    }
    VolatileCalls all = VolatileCalls.in(dml.source()).and(computed);
    return (triggered && all.mayAdvanceSequence())
        || all.shareState(catalog.routines()::usesSequences);
  }

  /// Opens the rows. Unless their calls must alternate with the writes, all are read and locked
  /// first, so that the statement can still be restarted.
  ///
  /// @param progress receives the number of rows that have been read in advance
  BatchSource open(LongConsumer progress) {
    if (!isRowByRow()) {
      return SpooledRows.of(dml.source(), executor, context, progress).consume();
    }
    VolatileCalls calls = VolatileCalls.in(dml.source());
    boolean alternates =
        !calls.isEmpty()
            || !UserCalls.in(dml.source()).isEmpty()
            || (executor.callOrder().changesSettings() && calls.mayReadSettings())
            || DeterminismAnalyzer.readsDmlResults(dml.source());
    return BatchSources.sliced(
        alternates
            ? executor.openRowByRow(dml.source(), context)
            : SpooledRows.of(dml.source(), executor, context, progress).consume(),
        () -> 1);
  }
}
