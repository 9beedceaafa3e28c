package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.BoundChange;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.bind.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Consumer;

/// Gives the rows of a change's source one by one, so that each is written before the functions are
/// called for the next: see {@link Onlookers}.
record RowByRow(CatalogSnapshot catalog, Executor executor, EvaluationContext context) {
  private static final Batch ONE = new Batch(1, List.of());

  boolean isNeededBy(BoundChange change) {
    return Onlookers.of(catalog, change).ofEarlierRows() || hasLateValues(change);
  }

  /// Returns whether the `VALUES` or the select list of an insert wait for their row's turn.
  private boolean hasLateValues(BoundChange change) {
    BoundQuery source = change.source();
    return change instanceof BoundChange.Insert
        && Onlookers.among(catalog, () -> UserCalls.in(values(source))).ofEarlierRows()
        && values(source).stream().allMatch(RowByRow::mayWait);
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

  /// Reads what the source needs of tables, and then hands out its rows.
  void forEach(BoundChange change, Consumer<Batch> taker) {
    boolean late = hasLateValues(change);
    switch (change.source()) {
      case BoundQuery.Rows(_, var rows) when late ->
          rows.forEach(row -> taker.accept(evaluated(row, ONE)));
      case BoundQuery.Project(var input, _, var list) when late ->
          forEach(input, row -> taker.accept(evaluated(list, row)));
      case BoundQuery source -> forEach(source, taker);
    }
  }

  private void forEach(BoundQuery query, Consumer<Batch> taker) {
    for (Batch rows : executor.all(query, context)) {
      rows.forEachRow(taker);
    }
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
