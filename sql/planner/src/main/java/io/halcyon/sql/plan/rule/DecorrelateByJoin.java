package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Aggregate;
import io.halcyon.sql.bound.BoundExpression.Column;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decorrelates a subquery by joining it with a batch of outer rows, its *domain* (Neumann and
/// Kemper, "Unnesting Arbitrary Queries", 2015). Outer references may be in any predicate or
/// expression, and in nested subqueries, which then refer to the joined row.
///
/// ```
/// Group[sum(y)](Filter[x < outer.x](b))
///   =>  LeftJoin[id](domain, Group[id; sum(y)](Filter[x < domain.x](Join(domain, b))))
/// ```
public final class DecorrelateByJoin {
  private final List<Integer> outerColumns;
  private final BoundQuery.WorkTable domain;
  private final boolean inlinesValues;

  /// A decorrelated subquery.
  ///
  /// @param rows has the subquery's columns, none for `EXISTS`, and then the number of the outer
  ///   row
  /// @param domain stands for the outer rows: `outerColumns` of each, and then its number
  /// @param limit applies to the rows of each outer row; null if there is none
  public record Result(
      BoundQuery rows,
      BoundQuery.WorkTable domain,
      List<Integer> outerColumns,
      BoundQuery.@Nullable Limit limit) {}

  private DecorrelateByJoin(BoundQuery query, boolean inlinesValues) {
    this.inlinesValues = inlinesValues;
    NavigableMap<Integer, Column> references = OuterReferences.references(query);
    List<OutputColumn> columns = new ArrayList<>();
    references
        .values()
        .forEach(each -> columns.add(new OutputColumn(each.name(), each.type(), each.modifier())));
    columns.add(new OutputColumn("outer_row", Types.INT4, -1));
    this.outerColumns = List.copyOf(references.keySet());
    this.domain = new BoundQuery.WorkTable(columns);
  }

  /// Returns null if the rule does not match.
  ///
  /// @param exists whether only the existence of rows matters
  /// @param inlinesValues whether {@link InlineLateralValues} will be applied to the result
  public static @Nullable Result apply(BoundQuery query, boolean exists, boolean inlinesValues) {
    // A user-defined function may raise any error for a row that is not needed.
    if (OuterReferences.columns(query).isEmpty()
        || !DeterminismAnalyzer.isDeterministic(query)
        || !UserCalls.in(query).isEmpty()) {
      return null;
    }
    BoundQuery.Limit limit = !exists && query instanceof BoundQuery.Limit top ? top : null;
    BoundQuery body =
        exists ? SubqueryToSemiJoin.existing(query) : limit == null ? query : limit.input();
    DecorrelateByJoin rule = new DecorrelateByJoin(query, inlinesValues);
    BoundQuery joined = rule.join(body);
    if (joined == null) {
      return null;
    }
    List<BoundExpression> columns =
        LogicalPlans.columns(joined, 0, exists ? 0 : body.columns().size());
    columns.add(number(joined));
    return new Result(
        exists
            ? LogicalPlans.group(joined, columns, List.of())
            : LogicalPlans.project(joined, columns),
        rule.domain,
        rule.outerColumns,
        limit);
  }

  /// Returns a node's rows for all outer rows, with the domain's columns appended; null if it
  /// cannot.
  private @Nullable BoundQuery join(BoundQuery node) {
    if (OuterReferences.columns(node).isEmpty()) {
      // A join would lose the order that an aggregate or an array may rely on.
      return isOrdered(node) ? null : Join.cross(node, domain);
    }
    if (inlinesValues && InlineLateralValues.joinsOuterValues(node) && !isOrdered(node)) {
      return lateralJoin(node);
    }
    // A limit applies to each outer row, which only a subquery by keys can do for a batch.
    if (node instanceof BoundQuery.Limit && DecorrelateByKeys.of(node, false) != null) {
      return lateralJoin(node);
    }
    List<BoundQuery> inputs = LogicalPlans.inputs(node);
    BoundQuery input = inputs.isEmpty() ? null : join(inputs.getFirst());
    if (input == null) {
      return null;
    }
    int width = inputs.getFirst().columns().size();
    return switch (node) {
      case Filter filter -> new Filter(input, inline(filter.condition(), width));
      case Project project ->
          withDomain(input, Lists.map(project.expressions(), each -> inline(each, width)), width);
      case BoundQuery.Sort sort ->
          withDomain(
              new BoundQuery.Sort(input, sort.keys(), input.columns()),
              LogicalPlans.columns(input, 0, sort.columns().size()),
              width);
      case Group group -> group(group, input, width);
      case Join join
          when (join.kind() == Kind.INNER || join.kind() == Kind.LEFT)
              && !OuterReferences.at(join.right(), join.lateral() ? 2 : 1) ->
          joinRight(join, input, width);
      default -> null;
    };
  }

  /// Leaves a node to the rules for lateral joins.
  private BoundQuery lateralJoin(BoundQuery node) {
    Join joined =
        Join.of(
            Kind.INNER,
            domain,
            BoundTrees.remapOuterRow(node, outerColumns::indexOf, 1),
            null,
            true);
    int first = domain.columns().size();
    return withDomain(joined, LogicalPlans.columns(joined, first, joined.columns().size()), 0);
  }

  private static boolean isOrdered(BoundQuery node) {
    return node instanceof BoundQuery.Sort
        || Lists.any(QueryParts.inputs(node), input -> isOrdered(input.query()));
  }

  private BoundExpression inline(BoundExpression expression, int domainAt) {
    return BoundTrees.inlineOuterRow(expression, index -> domainAt + outerColumns.indexOf(index));
  }

  private BoundQuery withDomain(BoundQuery input, List<BoundExpression> own, int domainAt) {
    List<BoundExpression> all = new ArrayList<>(own);
    all.addAll(LogicalPlans.columns(input, domainAt, domainAt + domain.columns().size()));
    return LogicalPlans.project(input, all);
  }

  private static BoundExpression number(BoundQuery joined) {
    return Conjuncts.column(joined, joined.columns().size() - 1);
  }

  private BoundQuery joinRight(Join join, BoundQuery left, int width) {
    IntUnaryOperator place = index -> index < width ? index : index + domain.columns().size();
    BoundExpression on = join.condition();
    Join joined =
        Join.of(
            join.kind(),
            left,
            join.right(),
            on == null ? null : inline(BoundTrees.remap(on, place), width),
            join.lateral());
    return withDomain(
        joined,
        LogicalPlans.select(joined, IntStream.range(0, join.columns().size()).map(place))
            .expressions(),
        width);
  }

  /// Without grouping keys, an outer row with no matching rows still has a group, whose counts are
  /// 0.
  private @Nullable BoundQuery group(Group group, BoundQuery input, int width) {
    if (Lists.any(group.aggregates(), each -> each.function().kind() != Function.Kind.AGGREGATE)) {
      return null;
    }
    List<BoundExpression> keys = new ArrayList<>(List.of(number(input)));
    group.keys().forEach(key -> keys.add(inline(key, width)));
    Group groups =
        LogicalPlans.group(
            input, keys, Lists.map(group.aggregates(), each -> (Aggregate) inline(each, width)));
    int first = domain.columns().size();
    List<BoundExpression> on = new ArrayList<>();
    Comparisons.compare(
        number(domain), "=", BoundTrees.shift(Conjuncts.column(groups, 0), first), on);
    Join joined =
        Join.of(
            group.keys().isEmpty() ? Kind.LEFT : Kind.INNER, domain, groups, on.getFirst(), false);
    List<BoundExpression> own = LogicalPlans.columns(joined, first + 1, first + keys.size());
    for (Aggregate each : group.aggregates()) {
      BoundExpression result = Conjuncts.column(joined, first + 1 + own.size());
      own.add(
          Set.of("count", "regr_count").contains(each.function().name())
              ? LogicalPlans.countOr(result, 0)
              : result);
    }
    return withDomain(joined, own, 0);
  }
}
