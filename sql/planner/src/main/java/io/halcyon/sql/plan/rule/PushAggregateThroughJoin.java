package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Aggregate;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.plan.estimate.CardinalityEstimator;
import io.halcyon.sql.plan.estimate.Estimate;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinGraph;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Proposes to aggregate one table partially before it is joined (Yan and Larson, "Eager
/// Aggregation and Lazy Aggregation", 1995). The shards can then return groups instead of rows.
///
/// ```
/// Group[a.k; sum(b.v)](Join[a.x = b.x](a, b))
///   =>  Group[a.k; sum(s)](Join[a.x = b.x](a, Group[x; s: sum(v)](b)))
/// ```
public final class PushAggregateThroughJoin {
  private static final double ROWS_MIN = 2_000;
  private static final double REDUCTION_MIN = 4;
  private static final Set<String> EXACT_ARITHMETIC =
      Set.of("numeric_add", "numeric_sub", "numeric_mul");

  private PushAggregateThroughJoin() {}

  /// Returns null if the rule does not match, or would not reduce the rows much.
  public static @Nullable BoundQuery apply(Group group, CardinalityEstimator estimator) {
    if (!(group.input() instanceof Join)
        || Lists.any(group.aggregates(), each -> !decomposes(each))
        || !DeterminismAnalyzer.isDeterministic(group)) {
      return null;
    }
    List<JoinGraph.Input> tables = new ArrayList<>();
    BitSet needed = Conjuncts.columns(group.keys());
    collect(group.input(), 0, tables, needed);
    BitSet aggregated = Conjuncts.columns(group.aggregates());
    tables.sort(Comparator.comparingDouble(table -> -estimator.of(table.query()).rows()));
    for (JoinGraph.Input table : tables) {
      List<BoundExpression> keys =
          needed.get(table.first(), table.end()).stream()
              .<BoundExpression>mapToObj(index -> Conjuncts.column(table.query(), index))
              .toList();
      Estimate estimate = estimator.of(table.query());
      if (aggregated.get(table.first(), table.end()).cardinality() == aggregated.cardinality()
          && !keys.isEmpty()
          && keys.stream().allMatch(key -> Comparisons.equalMeansIdentical(key.type()))
          && estimate.rows() >= Math.max(ROWS_MIN, REDUCTION_MIN * estimate.groups(keys))) {
        return combine(
            group, table, replace(group.input(), table.first(), partial(group, table, keys)));
      }
    }
    return null;
  }

  private static boolean decomposes(Aggregate aggregate) {
    if (aggregate.distinct()
        || aggregate.filter() != null
        || !aggregate.order().isEmpty()
        || Lists.any(
            aggregate.arguments(), each -> !isSafe(each) || Conjuncts.columns(each).isEmpty())) {
      return false;
    }
    SqlType type = aggregate.type();
    return switch (aggregate.function().builtInName()) {
      case "count" -> true;
      case "sum" -> type.equals(Types.INT8) || type.equals(Types.NUMERIC);
      case "min", "max" ->
          Comparisons.equalMeansIdentical(type) || aggregate.arguments().getFirst().modifier() >= 0;
      default -> false;
    };
  }

  /// An argument is now computed for rows that the join drops, so it must not fail. It is not
  /// computed for NULL-extended rows, so it must be NULL for them.
  private static boolean isSafe(BoundExpression argument) {
    return Comparisons.columnIndex(argument) >= 0
        || (argument instanceof Call call
            && EXACT_ARITHMETIC.contains(call.function().implementation())
            && BoundTrees.allChildren(
                call,
                each ->
                    Folding.isImmutable(each, false)
                        || (isSafe(each) && (each instanceof Call || each.modifier() >= 0))));
  }

  private static void collect(
      BoundQuery node, int first, List<JoinGraph.Input> tables, BitSet needed) {
    if (node instanceof Join join && !join.lateral()) {
      Conjuncts.columns(Conjuncts.of(join.condition())).stream()
          .forEach(index -> needed.set(first + index));
      collect(join.left(), first, tables, needed);
      collect(join.right(), first + join.left().columns().size(), tables, needed);
    } else if (LogicalPlans.isTable(node)) {
      tables.add(new JoinGraph.Input(node, first));
    }
  }

  /// Returns the table's groups, with the keys in their old places and the partial results
  /// appended.
  private static BoundQuery partial(
      Group group, JoinGraph.Input table, List<BoundExpression> keys) {
    Group groups =
        LogicalPlans.group(
            table.query(),
            keys,
            Lists.map(
                group.aggregates(), each -> (Aggregate) BoundTrees.shift(each, -table.first())));
    List<BoundExpression> columns =
        LogicalPlans.columns(table.query(), 0, table.query().columns().size());
    columns.replaceAll(each ->
        keys.contains(each)
            ? Conjuncts.column(groups, keys.indexOf(each))
            : new Constant(each.at(), each.type(), each.modifier(), null));
    columns.addAll(LogicalPlans.columns(groups, keys.size(), groups.columns().size()));
    return LogicalPlans.project(groups, columns);
  }

  /// Replaces the input that begins at a column with a wider one.
  private static BoundQuery replace(BoundQuery node, int first, BoundQuery wider) {
    if (!(node instanceof Join join)) {
      return wider;
    }
    int leftWidth = join.left().columns().size();
    BoundQuery left = first < leftWidth ? replace(join.left(), first, wider) : join.left();
    BoundQuery right =
        first < leftWidth ? join.right() : replace(join.right(), first - leftWidth, wider);
    int added = left.columns().size() + right.columns().size() - join.columns().size();
    BoundExpression on = join.condition();
    return Join.of(
        join.kind(),
        left,
        right,
        on == null ? null : skip(on, first + wider.columns().size() - added, added),
        false);
  }

  private static BoundExpression skip(BoundExpression expression, int at, int added) {
    return BoundTrees.remap(expression, index -> index < at ? index : index + added);
  }

  private static BoundQuery combine(Group group, JoinGraph.Input table, BoundQuery joined) {
    List<Aggregate> finals = new ArrayList<>();
    for (Aggregate each : group.aggregates()) {
      BoundExpression partial = Conjuncts.column(joined, table.end() + finals.size());
      boolean adds = Set.of("count", "sum").contains(each.function().name());
      // For count(*), a NULL-extended row is one row.
      finals.add(
          new Aggregate(
              each.at(),
              adds ? function("sum", each.type()) : each.function(),
              adds ? Types.NUMERIC : each.type(),
              each.modifier(),
              List.of(),
              List.of(each.arguments().isEmpty() ? LogicalPlans.countOr(partial, 1) : partial),
              List.of(),
              false,
              null));
    }
    Group groups =
        LogicalPlans.group(
            joined, Lists.map(group.keys(), key -> skip(key, table.end(), finals.size())), finals);
    List<BoundExpression> results = LogicalPlans.columns(groups, 0, group.keys().size());
    for (Aggregate each : group.aggregates()) {
      BoundExpression result = Conjuncts.column(groups, results.size());
      if (!result.type().equals(each.type())) {
        result =
            new Call(
                each.at(), function("int8", Types.NUMERIC), Types.INT8, -1, List.of(result), false);
      }
      results.add(
          each.function().name().equals("count") ? LogicalPlans.countOr(result, 0) : result);
    }
    return new Project(groups, group.columns(), results);
  }

  private static Function function(String name, SqlType argument) {
    return Objects.requireNonNull(Functions.exact(name, List.of(argument)), name);
  }
}
