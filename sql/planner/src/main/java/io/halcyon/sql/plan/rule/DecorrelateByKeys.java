package io.halcyon.sql.plan.rule;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.Unnesting;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decorrelates a subquery whose outer references occur only in equalities. The rewritten query
/// returns the rows for all outer rows, with the correlation keys appended as columns
/// (Galindo-Legaria and Joshi, "Orthogonal Optimization of Subqueries and Aggregation", 2001,
/// identity 9). A nested subquery that refers only to the outer row becomes part of a key, so it is
/// evaluated for batches of outer rows too.
///
/// ```
/// Group[sum(y)](Filter[x = outer.x](b))  =>  Project[sum, x](Group[x; sum(y)](b))
/// ```
///
/// @param rows the subquery's columns, followed by the right side of each equality. The rows for
///   one outer row are in the subquery's order, if it has one
/// @param none returns the rows for an outer row that matches nothing; null if there are none
/// @param equalities the equalities between the outer row and the subquery's input
/// @param limit applies to the rows of each outer row; null if there is none
public record DecorrelateByKeys(
    BoundQuery rows,
    @Nullable BoundQuery none,
    List<JoinKey> equalities,
    BoundQuery.@Nullable Limit limit) {
  private static final BoundExpression TRUE =
      new BoundExpression.Constant(new Position(0), Types.BOOL, -1, true);

  /// Decorrelates a subquery. Returns null if it has other kinds of outer references or is not
  /// deterministic.
  ///
  /// @param exists whether only the existence of rows matters
  public static @Nullable DecorrelateByKeys of(BoundQuery query, boolean exists) {
    if (OuterReferences.in(query, 1) || !DeterminismAnalyzer.isDeterministic(query)) {
      return null;
    }
    if (!exists) {
      return of(query);
    }
    DecorrelateByKeys keyed = keyed(SubqueryToSemiJoin.existing(query), List.of());
    return keyed != null && keyed.rows() instanceof BoundQuery.Project keys
        ? new DecorrelateByKeys(
            new BoundQuery.Group(keys.input(), keys.columns(), keys.expressions(), List.of()),
            null,
            keyed.equalities(),
            null)
        : null;
  }

  private static @Nullable DecorrelateByKeys of(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Project project when looksNotAround(project.expressions()) -> {
        DecorrelateByKeys below = of(project.input());
        yield below == null ? null : below.projected(project);
      }
      case BoundQuery.Group group
          when group.keys().isEmpty() && looksNotAround(group.aggregates()) ->
          grouped(group);
      case BoundQuery.Sort sort
          when looksNotAround(sort.keys().stream().map(SortKey::expression).toList()) -> {
        DecorrelateByKeys below = of(sort.input());
        yield below == null || below.limit != null ? null : below.sorted(sort);
      }
      case BoundQuery.Limit limit when isGiven(limit.count()) && isGiven(limit.offset()) -> {
        DecorrelateByKeys below = of(limit.input());
        yield below == null || below.limit != null ? null : below.limited(limit);
      }
      default -> keyed(query, LogicalPlans.columns(query, 0, query.columns().size()));
    };
  }

  private static boolean looksNotAround(List<? extends BoundExpression> expressions) {
    return expressions.stream().allMatch(each -> OuterReferences.columns(each).isEmpty());
  }

  private static boolean isGiven(@Nullable BoundExpression bound) {
    return bound == null
        || bound instanceof BoundExpression.Constant
        || bound instanceof BoundExpression.Parameter;
  }

  private DecorrelateByKeys sorted(BoundQuery.Sort sort) {
    BoundQuery without = none;
    BoundQuery sorted = new BoundQuery.Sort(rows, sort.keys(), rows.columns());
    return new DecorrelateByKeys(
        withKeys(
            sorted,
            sort.columns(),
            LogicalPlans.columns(sorted, 0, sort.columns().size()),
            LogicalPlans.columns(sorted, width(), rows.columns().size())),
        without == null ? null : new BoundQuery.Sort(without, sort.keys(), sort.columns()),
        equalities,
        null);
  }

  private DecorrelateByKeys limited(BoundQuery.Limit by) {
    BoundQuery without = none;
    return new DecorrelateByKeys(
        rows,
        without == null ? null : new BoundQuery.Limit(without, by.count(), by.offset()),
        equalities,
        by);
  }

  private DecorrelateByKeys projected(BoundQuery.Project project) {
    BoundQuery without = none;
    return new DecorrelateByKeys(
        withKeys(
            rows,
            project.columns(),
            project.expressions(),
            LogicalPlans.columns(rows, width(), rows.columns().size())),
        without == null
            ? null
            : new BoundQuery.Project(without, project.columns(), project.expressions()),
        equalities,
        limit);
  }

  private static @Nullable DecorrelateByKeys grouped(BoundQuery.Group group) {
    DecorrelateByKeys input = keyed(group.input(), List.of());
    if (input == null || !(input.rows() instanceof BoundQuery.Project keys)) {
      return null;
    }
    int count = keys.expressions().size();
    List<OutputColumn> columns = new ArrayList<>(keys.columns());
    columns.addAll(group.columns());
    BoundQuery groups =
        new BoundQuery.Group(
            keys.input(), List.copyOf(columns), keys.expressions(), group.aggregates());
    BoundQuery nothing = new BoundQuery.Rows(keys.input().columns(), List.of());
    return new DecorrelateByKeys(
        withKeys(
            groups,
            group.columns(),
            LogicalPlans.columns(groups, count, columns.size()),
            LogicalPlans.columns(groups, 0, count)),
        new BoundQuery.Group(nothing, group.columns(), List.of(), group.aggregates()),
        input.equalities(),
        null);
  }

  /// @param expressions the output expressions, over the query's columns
  private static @Nullable DecorrelateByKeys keyed(
      BoundQuery query, List<BoundExpression> expressions) {
    Unnesting unnesting = Unnesting.withSubqueries(query);
    if (unnesting == null) {
      return null;
    }
    int width = OuterReferences.columns(query).length();
    List<JoinKey> equalities = new ArrayList<>();
    for (BoundExpression condition : unnesting.over(width)) {
      JoinKey equality = JoinKey.withSubqueries(condition, width);
      if (equality != null) {
        equalities.add(equality);
      } else if (Conjuncts.columns(condition).nextSetBit(width) < 0) {
        // A predicate on the outer row alone becomes a key that must equal true.
        equalities.add(new JoinKey(condition, TRUE, Types.BOOL, null));
      } else {
        return null;
      }
    }
    // Without an indexable key, decorrelation helps only if a nested subquery would otherwise run
    // for each row.
    if (equalities.stream().noneMatch(key -> key.canRestrict() || !Conjuncts.movable(key.left()))) {
      return null;
    }
    List<OutputColumn> columns = expressions.isEmpty() ? List.of() : unnesting.rows().columns();
    BoundQuery rows =
        withKeys(
            unnesting.rows(),
            columns,
            expressions,
            equalities.stream().map(JoinKey::right).toList());
    return new DecorrelateByKeys(rows, null, List.copyOf(equalities), null);
  }

  /// Returns how many columns the subquery has.
  public int width() {
    return rows.columns().size() - equalities.size();
  }

  /// Returns an equality with its right side as a column of `rows`.
  public JoinKey equality(int index) {
    JoinKey made = equalities.get(index);
    return new JoinKey(
        made.left(), Conjuncts.column(rows, width() + index), made.type(), made.function());
  }

  /// Returns a projection with the key columns appended.
  private static BoundQuery.Project withKeys(
      BoundQuery input,
      List<OutputColumn> columns,
      List<BoundExpression> expressions,
      List<BoundExpression> keys) {
    List<OutputColumn> allColumns = new ArrayList<>(columns);
    keys.forEach(key -> allColumns.add(new OutputColumn("", key.type(), key.modifier())));
    List<BoundExpression> all = new ArrayList<>(expressions);
    all.addAll(keys);
    return new BoundQuery.Project(input, List.copyOf(allColumns), List.copyOf(all));
  }
}
