package io.halcyon.sql.execute;

import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.evaluate.EvaluationContext;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Opens the rows for which a condition is true: its parts are moved to where rows come from,
/// become joins with the queries that they ask about, or are checked on each row. Serves one
/// statement.
record Filters(Executor executor, EvaluationContext context) {
  /// A value may be among so many rows of a query that does not look around it, before it is joined
  /// with them: up to then tables are better asked for these values, which they may have an index
  /// of.
  private static final double MEMBERS_MAX = 10_000;

  Opened open(BoundQuery.Filter filter, Request request) {
    int width = filter.columns().size();
    List<BoundExpression> moved = new ArrayList<>();
    List<BoundExpression> kept = new ArrayList<>();
    List<SemiJoin> joins = new ArrayList<>();
    BitSet columns = new BitSet();
    for (BoundExpression condition : Conjuncts.of(filter.condition())) {
      SemiJoin join = executor.subplans().join(condition, width);
      if (join != null
          && (!Conjuncts.movable(condition)
              || Estimates.rows(join.rows(), List.of(), executor.tables()) > MEMBERS_MAX)) {
        joins.add(join);
      } else {
        (Conjuncts.movable(condition) ? moved : kept).add(condition);
      }
      Conjuncts.columns(condition, columns);
    }
    Request below = request.with(moved, columns).ranked(request.ranking());
    if (!kept.isEmpty() || !joins.isEmpty()) {
      below = below.withRowsMax(Long.MAX_VALUE).withRowsEach(Long.MAX_VALUE).ranked(null);
    }
    Opened rows = executor.open(filter.input(), below, context);
    if (!joins.isEmpty()) {
      rows = joined(joins, rows, filter, below.conditions(), request, kept);
    }
    List<BoundExpression> others = new ArrayList<>(moved);
    others.addAll(kept);
    executor.subPlans(others, width, context);
    return new Opened(Executor.filtered(rows.rows(), kept, width, context), rows.sorted());
  }

  /// Joins rows with what conditions ask about.
  ///
  /// @param conditions that the rows meet already
  /// @param kept takes conditions that are better checked on each row
  private Opened joined(
      List<SemiJoin> joins,
      Opened left,
      BoundQuery.Filter filter,
      List<BoundExpression> conditions,
      Request request,
      List<BoundExpression> kept) {
    double expected = Estimates.rows(filter.input(), conditions, executor.tables());
    boolean first =
        request.rowsMax() < Long.MAX_VALUE && (left.sorted() || request.order().isEmpty());
    if (first) {
      expected = Math.min(expected, request.rowsMax() / Estimates.SHARE);
    }
    Joins opening = new Joins(executor, context);
    Opened rows = left;
    for (SemiJoin join : joins) {
      // To put the first rows in order again, all would have to be read.
      boolean inOrder = first && rows.sorted();
      Opened joined = opening.semi(join, rows, expected, filter.columns(), inOrder);
      if (joined == null) {
        kept.add(join.condition());
      } else {
        rows = joined;
      }
    }
    return rows;
  }
}
