package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.TargetTableScans;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.prepare.CommandVisibility;
import io.halcyon.sql.engine.prepare.StatementProperty;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Supplies the source rows of a DML operation one at a time, so that each row is written before
/// functions are called for the next. See {@link CommandVisibility} and {@link VolatileCalls}.
record RowAtATimeSource(CatalogSnapshot catalog, Executor executor, EvaluationContext context) {
  private static final Batch ONE = new Batch(1, List.of());
  private static final StatementProperty IS_NEEDED = new StatementProperty();
  private static final StatementProperty NEEDS_ROW_ORDER = new StatementProperty();

  boolean isNeededBy(BoundDml dml) {
    return IS_NEEDED.holds(
        dml, catalog, context.executorState(), () -> isObserved(dml) || sharesStateWithWrites(dml));
  }

  /// Returns whether a function must see the rows that were written before the current one.
  boolean isObserved(BoundDml dml) {
    return CommandVisibility.of(catalog, dml).seesEarlierRows()
        || (onlookers(dml.source()).seesEarlierRows() && mayDeferValues(dml));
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
  /// depends on other calls for that row through a sequence or a setting.
  private boolean sharesStateWithWrites(BoundDml dml) {
    List<BoundExpression> computed = dml.computed();
    List<BoundExpression> late = new ArrayList<>(computed);
    if (dml instanceof BoundDml.Insert insert) {
      insert.values().forEach(late::remove);
    }
    boolean triggered =
        Lists.any(CommandVisibility.triggers(catalog, dml), catalog.routines()::readsSequences);
    if (!triggered && VolatileCalls.in(late).isEmpty()) {
      return false;
    }
    VolatileCalls all = VolatileCalls.in(dml.source()).and(computed);
    return (triggered && all.mayAdvanceSequence())
        || all.shareState(catalog.routines()::usesSequences);
  }

  /// Returns whether an insert's `VALUES` or select list must be evaluated just before each row is
  /// written.
  private boolean hasDeferredValues(BoundDml dml) {
    if (!mayDeferValues(dml)) {
      return false;
    }
    CommandVisibility visibility = onlookers(dml.source());
    return visibility.seesEarlierRows()
        || (!visibility.seesNoRows() && !VolatileCalls.in(values(dml.source())).isEmpty());
  }

  private static boolean mayDeferValues(BoundDml dml) {
    return dml instanceof BoundDml.Insert
        && values(dml.source()).stream().allMatch(RowAtATimeSource::isDeferrable);
  }

  private CommandVisibility onlookers(BoundQuery source) {
    return CommandVisibility.ofCalls(catalog, () -> UserCalls.in(values(source)));
  }

  private static List<BoundExpression> values(BoundQuery source) {
    return switch (source) {
      case BoundQuery.Rows(_, var rows) -> rows.stream().flatMap(List::stream).toList();
      case BoundQuery.Project list -> list.expressions();
      default -> List.of();
    };
  }

  private static boolean isDeferrable(BoundExpression value) {
    return !(value instanceof BoundExpression.Subquery)
        && !(value instanceof BoundExpression.Call call && call.function().returnsSet())
        && BoundTrees.allChildren(value, RowAtATimeSource::isDeferrable);
  }

  /// Passes the source rows to a consumer one at a time. Unless the source can be streamed, its
  /// table reads are completed first.
  void forEach(BoundDml dml, Consumer<Batch> consumer) {
    boolean late = hasDeferredValues(dml);
    switch (dml.source()) {
      case BoundQuery source when mayStream(dml) -> stream(source, consumer);
      case BoundQuery.Rows(_, var rows) when late ->
          rows.forEach(row -> consumer.accept(evaluated(row, ONE)));
      case BoundQuery.Project(var input, _, var list) when late ->
          forEach(input, row -> consumer.accept(evaluated(list, row)));
      case BoundQuery source -> forEach(source, consumer);
    }
  }

  private void stream(BoundQuery source, Consumer<Batch> consumer) {
    try (BatchSource rows = executor.openRowByRow(source, context)) {
      for (Batch some = rows.next(); some != null; some = rows.next()) {
        some.forEachRow(consumer);
      }
    }
  }

  /// Returns whether an insert's source has volatile calls and cannot see the insert's writes.
  private boolean mayStream(BoundDml dml) {
    return dml instanceof BoundDml.Insert insert
        && !VolatileCalls.in(insert.source()).isEmpty()
        && insert.conflict() == null
        && catalog.find((int) insert.target().relation().id()) instanceof TableDescriptor table
        && catalog.partitions().withTriggers(table).isEmpty()
        && !TargetTableScans.isTargetReadBySource(insert)
        && UserCalls.in(insert.source()).isEmpty()
        && !catalog.routines().mayWrite(UserCalls.in(insert.computed()));
  }

  private void forEach(BoundQuery query, Consumer<Batch> consumer) {
    SpooledRows.of(query, executor, context, _ -> {}).drain(rows -> rows.forEachRow(consumer));
  }

  private Batch evaluated(List<BoundExpression> values, Batch row) {
    return new Batch(
        1,
        Lists.map(
            values,
            each ->
                CompiledExpression.folded(each, row.columns().size(), context)
                    .evaluate(row, context)));
  }
}
