package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.OuterReferences;
import io.halcyon.sql.bind.Repeatable;
import io.halcyon.sql.bind.RowMembership;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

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
    // The scan checks them all, so that it locks no more rows than are wanted.
    boolean beforeLocks =
        request.rowsMax() < Long.MAX_VALUE
            && filter.input() instanceof BoundQuery.Scan scan
            && scan.locks()
            && Effects.leaveNoTrace(filter.condition());
    for (BoundExpression condition : Conjuncts.of(filter.condition())) {
      SemiJoin join = beforeLocks ? null : executor.subplans().join(condition, width);
      if (join != null
          && (!Conjuncts.movable(condition)
              || Estimates.rows(join.rows(), List.of(), executor.tables()) > MEMBERS_MAX)) {
        joins.add(join);
      } else {
        (beforeLocks || Conjuncts.movable(condition) ? moved : kept).add(condition);
      }
      BoundExpression narrower = byFirstField(condition, filter.input());
      if (narrower != null) {
        moved.add(narrower);
      }
      Conjuncts.columns(condition, columns);
    }
    for (SemiJoin join : joins) {
      BoundExpression among = amongFew(join, filter, moved);
      if (among != null) {
        moved.add(among);
      }
    }
    // A view's or a subquery's own come first: those from outside may fail for what they leave out.
    List<BoundExpression> all = new ArrayList<>(moved);
    all.addAll(request.conditions());
    Request below = request.withConditions(List.of()).with(all, columns).ranked(request.ranking());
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
    UnaryOperator<BatchSource> step = input -> Executor.filtered(input, kept, width, context);
    return new Opened(
        Effects.sparing(executor, rows.rows(), step, kept, request, rows.sorted()), rows.sorted());
  }

  /// Returns what an index can make of `(a, b) IN (SELECT …)`, if that has far fewer rows than are
  /// looked at; else null.
  @Nullable BoundExpression byFirstField(BoundExpression condition, BoundQuery input) {
    BoundExpression.QuantifiedArray in = RowMembership.ofFirstField(condition);
    if (in == null
        || !Conjuncts.movable(in)
        || !(in.array() instanceof BoundExpression.Subquery values)) {
      return null;
    }
    double members = Estimates.rows(values.query(), List.of(), executor.tables());
    double rows = Estimates.rows(input, List.of(), executor.tables());
    return members <= Math.min(MEMBERS_MAX, rows * Lookups.SHARE) ? in : null;
  }

  /// Returns the condition that a row has one of the values that its possible partners have, if
  /// these are much fewer than the rows: then an index can find those. Else null.
  private @Nullable BoundExpression amongFew(
      SemiJoin join, BoundQuery.Filter filter, List<BoundExpression> conditions) {
    Joins.Equality equality = Joins.equalities(join.on(), filter.columns().size()).getFirst();
    BoundExpression value = equality.right();
    SqlType array = value.type().isArray() ? null : Types.arrayOf(value.type());
    Function function = equality.function() == null ? null : Joins.swapped(equality.function());
    if (join.kind() != JoinKind.SEMI || array == null || function == null) {
      return null;
    }
    BoundQuery values =
        new BoundQuery.Project(
            join.rows(),
            List.of(new BoundQuery.OutputColumn("", value.type(), value.modifier())),
            List.of(value));
    double partners = Estimates.rows(join.rows(), List.of(), executor.tables());
    if (partners > Lookups.FEW
        || OuterReferences.in(values)
        || !Repeatable.byAnyPlan(values)
        || partners * Lookups.FEW > Estimates.rows(filter.input(), conditions, executor.tables())) {
      return null;
    }
    if (executor.recorder() != null) {
      // Nothing is run for a plan.
      BoundExpression all =
          new BoundExpression.Subquery(
              value.at(), array, -1, BoundExpression.Subquery.SubqueryKind.ARRAY, values);
      return new BoundExpression.QuantifiedArray(value.at(), function, false, equality.left(), all);
    }
    BatchSource first =
        executor.open(values, Request.all(1).withRowsMax(Batch.ROWS), context).rows();
    Batch found = Sources.whole(new LimitSource(first, 0, Batch.ROWS), values.columns());
    @Nullable Object[] few =
        IntStream.range(0, found.size()).mapToObj(row -> found.row(row)[0]).toArray();
    // The estimate may be wrong.
    return few.length == Batch.ROWS
        ? null
        : BoundExpression.QuantifiedArray.among(equality.left(), function, value.type(), few);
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
