package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Group;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.QueryParts;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.Fallibility;
import io.halcyon.sql.plan.logical.JoinGraph;
import io.halcyon.sql.plan.logical.JoinKey;
import io.halcyon.sql.plan.logical.LogicalPlans;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Moves the column expressions of a view or subquery that can fail to where they are used, as if
/// the view were inlined there. A join, a filter or a `CASE` above the view then guards them.
///
/// ```
/// Join[a.k = b.k](Project[k, n: v::int](a), b)  =>  Project[k, n: v::int, b.*](Join[a.k = b.k](a, b))
/// ```
///
/// It is applied from the leaves up, after the predicates have been pushed down.
final class PullUpProjection {
  /// A larger expression stays where it is, so that nested views do not multiply its size.
  private static final int PARTS_MAX = 100;

  private PullUpProjection() {}

  /// An input, split into the part that it still computes and the expressions that its consumer
  /// computes.
  ///
  /// @param columns the original columns, as expressions over `rows`
  private record Split(BoundQuery rows, List<BoundExpression> columns) {
    static Split none(BoundQuery input) {
      return new Split(input, LogicalPlans.columns(input, 0, input.columns().size()));
    }

    List<BoundExpression> inline(List<? extends BoundExpression> expressions) {
      return Lists.map(expressions, each -> Conjuncts.inline(each, columns));
    }
  }

  /// Returns null if the rule does not match.
  static @Nullable BoundQuery apply(BoundQuery node) {
    return switch (node) {
      case Filter filter when filter.input() instanceof Project -> filter(filter);
      case Project project when project.input() instanceof Project -> project(project);
      case Group group when group.input() instanceof Project -> group(group);
      case BoundQuery.GroupingSets group when group.input() instanceof Project ->
          groupingSets(group);
      case BoundQuery.Windows windows when windows.input() instanceof Project -> windows(windows);
      case Join join when join.left() instanceof Project || join.right() instanceof Project ->
          join(join);
      default -> null;
    };
  }

  private static @Nullable BoundQuery filter(Filter filter) {
    Split input = split(filter.input(), List.of(filter.condition()));
    return input == null
        ? null
        : new Project(
            new Filter(input.rows, Conjuncts.inline(filter.condition(), input.columns)),
            filter.columns(),
            input.columns);
  }

  private static @Nullable BoundQuery project(Project project) {
    Split input = split(project.input(), project.expressions());
    return input == null
        ? null
        : new Project(input.rows, project.columns(), input.inline(project.expressions()));
  }

  private static @Nullable BoundQuery group(Group group) {
    Split input = splitIfGuarded(group.input(), group.aggregates(), group);
    return input == null
        ? null
        : new Group(
            input.rows,
            group.columns(),
            input.inline(group.keys()),
            aggregates(input, group.aggregates()));
  }

  private static @Nullable BoundQuery groupingSets(BoundQuery.GroupingSets group) {
    Split input = splitIfGuarded(group.input(), group.aggregates(), group);
    return input == null
        ? null
        : new BoundQuery.GroupingSets(
            input.rows,
            group.columns(),
            input.inline(group.keys()),
            group.sets(),
            aggregates(input, group.aggregates()),
            group.groupings());
  }

  private static List<BoundExpression.Aggregate> aggregates(
      Split input, List<BoundExpression.Aggregate> aggregates) {
    return Lists.map(input.inline(aggregates), BoundExpression.Aggregate.class::cast);
  }

  private static @Nullable BoundQuery windows(BoundQuery.Windows windows) {
    Split input = splitIfGuarded(windows.input(), windows.calls(), windows);
    if (input == null) {
      return null;
    }
    int width = input.rows.columns().size();
    List<BoundQuery.OutputColumn> columns = new ArrayList<>(input.rows.columns());
    columns.addAll(windows.columns().subList(input.columns.size(), windows.columns().size()));
    BoundQuery below =
        new BoundQuery.Windows(
            input.rows,
            List.copyOf(columns),
            Lists.map(input.inline(windows.calls()), BoundExpression.WindowCall.class::cast));
    List<BoundExpression> results = new ArrayList<>(input.columns);
    results.addAll(LogicalPlans.columns(below, width, columns.size()));
    return new Project(below, windows.columns(), List.copyOf(results));
  }

  private static @Nullable BoundQuery join(Join join) {
    int leftWidth = join.left().columns().size();
    List<BoundExpression> on = Conjuncts.of(join.condition());
    // The keys of an inner join are computed for all rows of their input in any case.
    BitSet keys = new BitSet();
    if (JoinGraph.isInnerJoin(join)) {
      for (JoinKey key : JoinKey.among(on, leftWidth)) {
        if (Comparisons.columnIndex(key.left()) >= 0) {
          keys.set(Comparisons.columnIndex(key.left()));
        }
        if (Comparisons.columnIndex(key.right()) >= 0) {
          keys.set(leftWidth + Comparisons.columnIndex(key.right()));
        }
      }
    }
    if (join.lateral()) {
      keys.or(OuterReferences.columns(join.right()));
    }
    boolean full = join.kind() == Kind.FULL;
    Split left = splitInput(join.left(), keys.get(0, leftWidth), full || join.kind() == Kind.RIGHT);
    Split right =
        join.lateral()
            ? null
            : splitInput(
                join.right(),
                keys.get(leftWidth, join.columns().size()),
                full || join.kind() == Kind.LEFT);
    return left == null && right == null
        ? null
        : join(
            join,
            left == null ? Split.none(join.left()) : left,
            right == null ? Split.none(join.right()) : right);
  }

  private static @Nullable BoundQuery join(Join join, Split left, Split right) {
    List<BoundExpression> columns = new ArrayList<>(left.columns);
    right.columns.forEach(each -> columns.add(BoundTrees.shift(each, left.rows.columns().size())));
    BoundExpression on = join.condition();
    if (on != null && !Conjuncts.substitutable(on, columns)) {
      return null;
    }
    BoundQuery rightRows =
        join.lateral()
            ? BoundTrees.remapOuterRow(
                join.right(), index -> Comparisons.columnIndex(left.columns.get(index)), 0)
            : right.rows;
    return new Project(
        Join.of(
            join.kind(),
            left.rows,
            rightRows,
            on == null ? null : Conjuncts.inline(on, columns),
            join.lateral()),
        join.columns(),
        List.copyOf(columns));
  }

  /// @param staying the columns that the input must still compute
  /// @param nullable whether the join NULL-extends the input, in which case a moved expression must
  ///   be NULL for those rows
  private static @Nullable Split splitInput(BoundQuery input, BitSet staying, boolean nullable) {
    return input instanceof Project project
        ? split(
            project,
            List.of(),
            index ->
                !staying.get(index)
                    && (!nullable
                        || SimplifyOuterJoin.isNull(project.expressions().get(index), _ -> true)))
        : null;
  }

  /// Aggregates and windows see all rows, so only a `FILTER` or a conditional expression can guard.
  private static @Nullable Split splitIfGuarded(
      BoundQuery input, List<? extends BoundExpression> calls, BoundQuery consumer) {
    return Lists.any(calls, PullUpProjection::isConditional)
        ? split(input, QueryParts.expressions(consumer))
        : null;
  }

  private static boolean isConditional(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Conditional _,
          BoundExpression.And _,
          BoundExpression.Or _,
          BoundExpression.Subquery _ ->
          true;
      case BoundExpression.Aggregate call when call.filter() != null -> true;
      case BoundExpression.WindowCall call when call.filter() != null -> true;
      default -> BoundTrees.anyChild(expression, PullUpProjection::isConditional);
    };
  }

  private static @Nullable Split split(BoundQuery input, List<BoundExpression> uses) {
    return split((Project) input, uses, _ -> true);
  }

  /// Returns null if no column is to be moved.
  ///
  /// @param uses the consumer's expressions over the input
  private static @Nullable Split split(
      Project project, List<BoundExpression> uses, IntPredicate allowed) {
    List<BoundExpression> all = project.expressions();
    BitSet moved = new BitSet();
    for (int i = 0; i < all.size(); i++) {
      BoundExpression each = all.get(i);
      moved.set(i, Fallibility.canFail(each) && allowed.test(i) && isWorthMoving(each, i, uses));
    }
    if (moved.isEmpty() || !all.stream().allMatch(DeterminismAnalyzer::isDeterministic)) {
      return null;
    }
    List<BoundExpression> below =
        LogicalPlans.columns(project.input(), 0, project.input().columns().size());
    List<BoundExpression> columns = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      BoundExpression each = all.get(i);
      if (moved.get(i)
          || (each instanceof BoundExpression.Column column && column.levelsUp() == 0)) {
        columns.add(each);
      } else {
        columns.add(
            new BoundExpression.Column(
                each.at(),
                project.columns().get(i).type(),
                each.modifier(),
                0,
                below.size(),
                "",
                project.columns().get(i).name()));
        below.add(each);
      }
    }
    if (!uses.stream().allMatch(use -> Conjuncts.substitutable(use, columns))) {
      return null;
    }
    boolean computes = below.size() > project.input().columns().size();
    return new Split(
        computes ? LogicalPlans.project(project.input(), below) : project.input(),
        List.copyOf(columns));
  }

  /// An unguarded subquery or user-defined function call is not moved if it would then be evaluated
  /// several times.
  private static boolean isWorthMoving(
      BoundExpression expression, int index, List<BoundExpression> uses) {
    int[] parts = {0};
    UserCalls.visit(expression, _ -> parts[0]++);
    if (parts[0] > PARTS_MAX) {
      return false;
    }
    boolean costly =
        BoundTrees.has(expression, BoundExpression.Subquery.class)
            || !UserCalls.in(List.of(expression)).isEmpty();
    if (!costly) {
      return true;
    }
    List<BoundExpression> reading = Lists.filter(uses, use -> Conjuncts.columns(use).get(index));
    return reading.stream().allMatch(PullUpProjection::isConditional)
        || (reading.size() == 1 && references(reading.getFirst(), index) == 1);
  }

  private static int references(BoundExpression expression, int index) {
    return Comparisons.columnIndex(expression) == index
        ? 1
        : BoundTrees.children(expression).stream()
            .mapToInt(child -> references(child, index))
            .sum();
  }
}
