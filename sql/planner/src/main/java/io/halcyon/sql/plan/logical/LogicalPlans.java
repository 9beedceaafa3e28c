package io.halcyon.sql.plan.logical;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/// Builds and traverses logical plans. Stateless.

public final class LogicalPlans {
  private LogicalPlans() {}

  /// Returns a filter over the input, or the input itself if there are no predicates.
  public static BoundQuery filter(BoundQuery input, List<BoundExpression> predicates) {
    return predicates.isEmpty() ? input : new Filter(input, Conjuncts.all(predicates));
  }

  /// Returns a join with other conjuncts as its condition.
  public static Join withCondition(Join join, List<BoundExpression> on) {
    return new Join(
        join.kind(),
        join.left(),
        join.right(),
        Conjuncts.allOrNull(on),
        join.lateral(),
        join.columns());
  }

  /// Returns some columns of an input.
  public static Project select(BoundQuery input, IntStream indexes) {
    List<Integer> columns = indexes.boxed().toList();
    return new Project(
        input,
        Lists.map(columns, input.columns()::get),
        Lists.map(columns, at -> Conjuncts.column(input, at)));
  }

  public static Project project(BoundQuery input, List<BoundExpression> expressions) {
    return new Project(input, unnamed(expressions), List.copyOf(expressions));
  }

  public static Group group(
      BoundQuery input, List<BoundExpression> keys, List<BoundExpression.Aggregate> aggregates) {
    List<BoundExpression> all = new ArrayList<>(keys);
    all.addAll(aggregates);
    return new Group(input, unnamed(all), List.copyOf(keys), List.copyOf(aggregates));
  }

  private static List<OutputColumn> unnamed(List<BoundExpression> expressions) {
    return Lists.map(expressions, each -> new OutputColumn("", each.type(), each.modifier()));
  }

  /// Returns a modifiable list of references to a range of an input's columns.
  public static List<BoundExpression> columns(BoundQuery input, int from, int to) {
    List<BoundExpression> columns = new ArrayList<>();
    for (int i = from; i < to; i++) {
      columns.add(Conjuncts.column(input, i));
    }
    return columns;
  }

  /// Replaces the expressions that are not needed and have no side effects with NULL.
  public static List<BoundExpression> pruned(List<BoundExpression> all, BitSet needed) {
    List<BoundExpression> pruned = new ArrayList<>(all);
    for (int i = needed.nextClearBit(0); i < all.size(); i = needed.nextClearBit(i + 1)) {
      BoundExpression unused = all.get(i);
      if (DeterminismAnalyzer.isDeterministic(unused)) {
        pruned.set(i, new Constant(unused.at(), unused.type(), unused.modifier(), null));
      }
    }
    return List.copyOf(pruned);
  }

  /// Returns `coalesce(count, otherwise)`.
  public static BoundExpression countOr(BoundExpression count, long otherwise) {
    return new BoundExpression.Coalesce(
        count.at(),
        Types.INT8,
        -1,
        List.of(count, new Constant(count.at(), Types.INT8, -1, otherwise)));
  }

  /// Returns whether a plan is one stored table with predicates that its scan can check.
  public static boolean isTable(BoundQuery plan) {
    return switch (plan) {
      case BoundQuery.Scan scan -> !scan.relation().kind().computed();
      case Filter filter -> Conjuncts.movable(filter.condition()) && isTable(filter.input());
      case BoundQuery.Barrier barrier -> isTable(barrier.input());
      default -> false;
    };
  }

  /// Returns the right input of a join as a subquery of its left rows, which returns their matches.
  ///
  /// @param on without subqueries
  public static BoundQuery correlated(BoundQuery right, List<BoundExpression> on, int leftWidth) {
    return filter(BoundTrees.raise(right, 1), Lists.map(on, each -> correlated(each, leftWidth)));
  }

  private static BoundExpression correlated(BoundExpression predicate, int leftWidth) {
    if (predicate instanceof BoundExpression.Column column) {
      return column.levelsUp() == 0 && column.index() >= leftWidth
          ? BoundTrees.shift(column, -leftWidth)
          : BoundTrees.raise(column, 1);
    }
    return BoundTrees.replaceChildren(predicate, each -> correlated(each, leftWidth));
  }

  /// Returns whether a part of a plan may become a subquery, which runs any number of times and has
  /// its own slots for runtime values.
  public static boolean canBePlannedApart(BoundQuery query) {
    List<BoundExpression> parts = new ArrayList<>();
    UserCalls.visit(query, parts::add);
    return DeterminismAnalyzer.isDeterministic(query)
        && !Lists.any(
            parts,
            part ->
                part instanceof BoundExpression.RuntimeValue
                    || part instanceof BoundExpression.OuterAggregate
                    || part instanceof BoundExpression.Subquery);
  }

  /// Returns whether a query or one of its subqueries has a policy or a barrier view.
  static boolean hidesRows(BoundQuery query) {
    return query instanceof BoundQuery.Barrier
        || (query instanceof BoundQuery.DmlCte changed && hidesRows(changed.dml().source()))
        || Lists.any(QueryParts.inputs(query), input -> hidesRows(input.query()))
        || Lists.any(QueryParts.expressions(query), LogicalPlans::hidesRows);
  }

  private static boolean hidesRows(BoundExpression expression) {
    return (expression instanceof BoundExpression.Subquery subquery && hidesRows(subquery.query()))
        || BoundTrees.anyChild(expression, LogicalPlans::hidesRows);
  }

  /// Returns the rows of an input with further columns, which are NULL.
  public static Project withNulls(BoundQuery input, List<OutputColumn> all) {
    List<BoundExpression> values = columns(input, 0, input.columns().size());
    for (OutputColumn each : all.subList(values.size(), all.size())) {
      values.add(new Constant(new Position(0), each.type(), each.modifier(), null));
    }
    return new Project(input, all, List.copyOf(values));
  }

  /// Returns the scan of a plan that {@link #isTable}.
  public static BoundQuery.Scan table(BoundQuery plan) {
    return plan instanceof BoundQuery.Scan scan ? scan : table(inputs(plan).getFirst());
  }

  /// Returns a node's inputs, except those that are planned separately: subqueries, the right input
  /// of a lateral join, and CTEs.
  public static List<BoundQuery> inputs(BoundQuery node) {
    return switch (node) {
      case Join join when join.lateral() -> List.of(join.left());
      case BoundQuery.CommonTable _ -> List.of();
      default -> Lists.map(QueryParts.inputs(node), QueryParts.Input::query);
    };
  }

  /// Returns a node over other {@link #inputs} that have the same columns.
  public static BoundQuery withInputs(BoundQuery node, List<BoundQuery> inputs) {
    BoundQuery input = inputs.getFirst();
    return switch (node) {
      case Join join ->
          new Join(
              join.kind(),
              input,
              join.lateral() ? join.right() : inputs.getLast(),
              join.condition(),
              join.lateral(),
              join.columns());
      case BoundQuery.SetOperation set ->
          new BoundQuery.SetOperation(
              set.operator(), set.all(), input, inputs.getLast(), set.columns());
      case BoundQuery.Recursion step ->
          new BoundQuery.Recursion(
              input, inputs.getLast(), step.all(), step.working(), step.columns());
      case Filter step -> new Filter(input, step.condition());
      case BoundQuery.Barrier _ -> new BoundQuery.Barrier(input);
      case Project step -> new Project(input, step.columns(), step.expressions());
      case Group step -> new Group(input, step.columns(), step.keys(), step.aggregates());
      case BoundQuery.GroupingSets step ->
          new BoundQuery.GroupingSets(
              input, step.columns(), step.keys(), step.sets(), step.aggregates(), step.groupings());
      case BoundQuery.Windows step -> new BoundQuery.Windows(input, step.columns(), step.calls());
      case BoundQuery.Sort step -> new BoundQuery.Sort(input, step.keys(), step.columns());
      case BoundQuery.Distinct _ -> new BoundQuery.Distinct(input);
      case BoundQuery.DistinctOn step -> new BoundQuery.DistinctOn(input, step.keys());
      case BoundQuery.Limit step -> new BoundQuery.Limit(input, step.count(), step.offset());
      case BoundQuery.SingleRow _,
          BoundQuery.Rows _,
          BoundQuery.Scan _,
          BoundQuery.FunctionScan _,
          BoundQuery.CommonTable _,
          BoundQuery.DmlCte _,
          BoundQuery.TransitionTable _,
          BoundQuery.WorkTable _ ->
          throw new IllegalArgumentException("a leaf has no inputs");
    };
  }
}
