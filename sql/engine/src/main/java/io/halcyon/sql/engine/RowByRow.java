package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.OwnRows;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Supplies the source rows of a DML operation one at a time, so that each row is written before
/// functions are called for the next. See {@link Onlookers} and {@link VolatileCalls}.
record RowByRow(CatalogSnapshot catalog, Executor executor, EvaluationContext context) {
  private static final Batch ONE = new Batch(1, List.of());

  boolean isNeededBy(BoundChange change) {
    return isObserved(change) || sharesStateWithWrites(change);
  }

  /// Returns whether a function must see the rows that were written before the current one.
  boolean isObserved(BoundChange change) {
    return Onlookers.of(catalog, change).ofEarlierRows()
        || (onlookers(change.source()).ofEarlierRows() && mayBeLate(change));
  }

  /// Returns whether the calls that produce an insert's rows must be evaluated row by row. The rows
  /// may still be written together.
  boolean sharesState(BoundChange.Insert insert) {
    return VolatileCalls.in(insert.source())
        .and(insert.values())
        .shareState(catalog.routines()::usesSequences);
  }

  /// Returns whether an expression evaluated when a row is written (`SET`, `RETURNING`, a trigger)
  /// depends on other calls for that row through a sequence or a setting.
  private boolean sharesStateWithWrites(BoundChange change) {
    List<BoundExpression> computed = change.computed();
    List<BoundExpression> late = new ArrayList<>(computed);
    if (change instanceof BoundChange.Insert insert) {
      insert.values().forEach(late::remove);
    }
    boolean triggered =
        Lists.any(Onlookers.triggers(catalog, change), catalog.routines()::readsSequences);
    if (!triggered && VolatileCalls.in(late).isEmpty()) {
      return false;
    }
    VolatileCalls all = VolatileCalls.in(change.source()).and(computed);
    return (triggered && all.mayAdvanceSequence())
        || all.shareState(catalog.routines()::usesSequences);
  }

  /// Returns whether an insert's `VALUES` or select list must be evaluated just before each row is
  /// written.
  private boolean hasLateValues(BoundChange change) {
    if (!mayBeLate(change)) {
      return false;
    }
    Onlookers functions = onlookers(change.source());
    return functions.ofEarlierRows()
        || (!functions.ofNoRows() && !VolatileCalls.in(values(change.source())).isEmpty());
  }

  private static boolean mayBeLate(BoundChange change) {
    return change instanceof BoundChange.Insert
        && values(change.source()).stream().allMatch(RowByRow::mayWait);
  }

  private Onlookers onlookers(BoundQuery source) {
    return Onlookers.among(catalog, () -> UserCalls.in(values(source)));
  }

  private static List<BoundExpression> values(BoundQuery source) {
    return switch (source) {
      case BoundQuery.Rows(_, var rows) -> rows.stream().flatMap(List::stream).toList();
      case BoundQuery.Project list -> list.expressions();
      default -> List.of();
    };
  }

  private static boolean mayWait(BoundExpression value) {
    return !(value instanceof BoundExpression.Subquery)
        && !(value instanceof BoundExpression.Call call && call.function().returnsSet())
        && BoundTrees.allChildren(value, RowByRow::mayWait);
  }

  /// Passes the source rows to a consumer one at a time. Unless the source can be streamed, its
  /// table reads are completed first.
  void forEach(BoundChange change, Consumer<Batch> taker) {
    boolean late = hasLateValues(change);
    switch (change.source()) {
      case BoundQuery source when mayStream(change) -> stream(source, taker);
      case BoundQuery.Rows(_, var rows) when late ->
          rows.forEach(row -> taker.accept(evaluated(row, ONE)));
      case BoundQuery.Project(var input, _, var list) when late ->
          forEach(input, row -> taker.accept(evaluated(list, row)));
      case BoundQuery source -> forEach(source, taker);
    }
  }

  private void stream(BoundQuery source, Consumer<Batch> taker) {
    try (BatchSource rows = executor.openRowByRow(source, context)) {
      for (Batch some = rows.next(); some != null; some = rows.next()) {
        some.forEachRow(taker);
      }
    }
  }

  /// Returns whether an insert's source has volatile calls and cannot see the insert's writes.
  private boolean mayStream(BoundChange change) {
    return change instanceof BoundChange.Insert insert
        && !VolatileCalls.in(insert.source()).isEmpty()
        && insert.conflict() == null
        && catalog.find((int) insert.target().relation().id()) instanceof TableDescriptor table
        && catalog.partitions().withTriggers(table).isEmpty()
        && !OwnRows.areSourceOf(insert)
        && UserCalls.in(insert.source()).isEmpty()
        && !catalog.routines().mayWrite(UserCalls.in(insert.computed()));
  }

  private void forEach(BoundQuery query, Consumer<Batch> taker) {
    SpooledRows.of(query, executor, context, _ -> {}).drain(rows -> rows.forEachRow(taker));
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
