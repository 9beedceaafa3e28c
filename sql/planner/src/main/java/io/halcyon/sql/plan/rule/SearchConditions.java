package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.ScanSearch;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LockPlan;
import io.halcyon.sql.plan.logical.SearchValidation;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.stream.IntStream;

/// The conditions that a search with `SKIP LOCKED` places on rows that it does not lock. The search
/// itself is not validated, so they are read again for each row that it has chosen.
public final class SearchConditions {
  private SearchConditions() {}

  /// Returns the cheapest sound validation for a search that returns only values of locked rows.
  public static SearchValidation validationOf(LockPlan plan) {
    BoundQuery query =
        of(plan, Lists.map(plan.inputs(), input -> Batches.nulls(input.query().columns(), 1)));
    if (!ScanSearch.any(query, _ -> true)) {
      return SearchValidation.NONE;
    }
    return DeterminismAnalyzer.isDeterministicUnderAnyPlan(query)
            && !ScanSearch.any(query, BoundQuery.Scan::locks)
        ? SearchValidation.RECHECK
        : SearchValidation.DIRECT;
  }

  /// Returns a query that has a row if a candidate satisfies the conditions.
  ///
  /// @param rows the candidate's row of each input
  public static BoundQuery of(LockPlan plan, List<Batch> rows) {
    return conditionsOf(
        plan.recheck()
            .apply(
                IntStream.range(0, rows.size())
                    .mapToObj(i -> source(plan.inputs().get(i), rows.get(i)))
                    .iterator()));
  }

  private static BoundQuery source(LockPlan.Input input, Batch row) {
    return input.locked() != null || isSearch(input.query())
        ? input.replacedBy(row)
        : input.query();
  }

  /// Removes the predicates that must not be evaluated twice and need no validation. An `IN`
  /// becomes an `EXISTS`, which reads only the matching rows.
  private static BoundQuery conditionsOf(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Filter(var input, var condition) when hasChosenRow(input) -> {
        List<BoundExpression> kept =
            Lists.filter(
                Conjuncts.of(condition),
                each ->
                    hasOtherSubquery(each)
                        || (DeterminismAnalyzer.isDeterministic(each)
                            && !BoundTrees.has(each, BoundExpression.Subquery.class)));
        yield kept.isEmpty()
            ? conditionsOf(input)
            : new BoundQuery.Filter(
                conditionsOf(input), Conjuncts.all(Lists.map(kept, SubqueryToSemiJoin::asExists)));
      }
      case BoundQuery.Barrier(var input) -> new BoundQuery.Barrier(conditionsOf(input));
      case BoundQuery.Project project ->
          new BoundQuery.Project(
              conditionsOf(project.input()), project.columns(), project.expressions());
      case BoundQuery.Join join ->
          new BoundQuery.Join(
              join.kind(),
              conditionsOf(join.left()),
              conditionsOf(join.right()),
              join.condition(),
              join.lateral(),
              join.columns());
      default -> query;
    };
  }

  private static boolean hasChosenRow(BoundQuery query) {
    return query instanceof BoundQuery.TransitionTable
        || Lists.any(QueryParts.inputs(query), input -> hasChosenRow(input.query()));
  }

  private static boolean hasOtherSubquery(BoundExpression expression) {
    return (expression instanceof BoundExpression.Subquery subquery && !isSearch(subquery.query()))
        || BoundTrees.anyChild(expression, SearchConditions::hasOtherSubquery);
  }

  /// Returns whether a query is a search itself, which answers for its own conditions.
  private static boolean isSearch(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Limit limit -> isSearch(limit.input());
      case BoundQuery.Barrier barrier -> isSearch(barrier.input());
      case BoundQuery.CommonTable table -> isSearch(table.definition().query());
      case BoundQuery.Project project ->
          !Lists.any(project.expressions(), SearchConditions::hasOtherSubquery)
              && isSearch(project.input());
      default -> LockPlan.reaches(query, LockPlan::skips);
    };
  }
}
