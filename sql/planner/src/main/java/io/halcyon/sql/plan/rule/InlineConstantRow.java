package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.plan.logical.PredicateSimplifier;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Takes one row of constants or parameters out of joins: a scalar function in `FROM`, one row of
/// `VALUES`, or a subquery or `WITH` query without a table. Its values can then bound any index.
///
/// ```
/// Join[a.x @@ q](a, FunctionScan[f(1)])  =>  Project[a.*, f(1)](Filter[x @@ f(1)](a))
/// ```
final class InlineConstantRow implements Rule {
  @Override
  public RuleName name() {
    return RuleName.INLINE_CONSTANT_ROW;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    return Rule.belowFilter(
        node,
        input -> {
          Remainder rest = without(input, context.planning());
          return rest == null ? null : new Project(rest.rows, input.columns(), rest.columns);
        });
  }

  /// A query without its constant rows.
  ///
  /// @param columns the original columns, as expressions over `rows`
  private record Remainder(BoundQuery rows, List<BoundExpression> columns) {
    static Remainder or(@Nullable Remainder found, BoundQuery whole) {
      return found == null
          ? new Remainder(whole, LogicalPlans.columns(whole, 0, whole.columns().size()))
          : found;
    }
  }

  /// Returns null unless the query is a join that has a constant row which it never NULL-extends.
  private static @Nullable Remainder without(BoundQuery query, PlanningContext planning) {
    if (!(query instanceof Join join) || (join.kind() != Kind.INNER && join.kind() != Kind.LEFT)) {
      return null;
    }
    boolean inner = join.kind() == Kind.INNER;
    List<BoundExpression> ofRight = inner ? values(join.right(), planning) : null;
    if (ofRight != null) {
      Remainder left = Remainder.or(without(join.left(), planning), join.left());
      return filtered(join, left.rows, concat(left.columns, ofRight));
    }
    if (join.lateral()) {
      return null;
    }
    Remainder right = inner ? without(join.right(), planning) : null;
    List<BoundExpression> ofLeft = inner ? values(join.left(), planning) : null;
    if (ofLeft != null) {
      right = Remainder.or(right, join.right());
      return filtered(join, right.rows, concat(ofLeft, right.columns));
    }
    Remainder left = without(join.left(), planning);
    return left == null && right == null
        ? null
        : joined(join, Remainder.or(left, join.left()), Remainder.or(right, join.right()));
  }

  private static @Nullable Remainder filtered(
      Join join, BoundQuery rows, List<BoundExpression> columns) {
    List<BoundExpression> on = inline(Conjuncts.of(join.condition()), columns);
    return on == null ? null : new Remainder(LogicalPlans.filter(rows, on), columns);
  }

  private static @Nullable Remainder joined(Join join, Remainder left, Remainder right) {
    int width = left.rows.columns().size();
    List<BoundExpression> columns =
        concat(left.columns, Lists.map(right.columns, each -> BoundTrees.shift(each, width)));
    List<BoundExpression> on = inline(Conjuncts.of(join.condition()), columns);
    return on == null
        ? null
        : new Remainder(
            Join.of(join.kind(), left.rows, right.rows, Conjuncts.allOrNull(on), false), columns);
  }

  private static List<BoundExpression> concat(
      List<BoundExpression> left, List<BoundExpression> right) {
    return Stream.concat(left.stream(), right.stream()).toList();
  }

  /// Returns null if the expressions would grow too large.
  private static @Nullable List<BoundExpression> inline(
      List<BoundExpression> expressions, List<BoundExpression> columns) {
    return expressions.stream().allMatch(each -> Conjuncts.substitutable(each, columns))
        ? Lists.map(expressions, each -> Conjuncts.inline(each, columns))
        : null;
  }

  /// Returns the values of a query that has exactly one row of them; null for any other query.
  private static @Nullable List<BoundExpression> values(
      BoundQuery query, PlanningContext planning) {
    List<BoundExpression> values =
        switch (query) {
          case BoundQuery.SingleRow _ -> List.of();
          case BoundQuery.Rows rows when rows.rows().size() == 1 -> rows.rows().getFirst();
          case BoundQuery.FunctionScan scan
              when !scan.ordinality()
                  && scan.calls().stream().allMatch(call -> isScalar(call, planning)) ->
              scan.calls();
          case BoundQuery.CommonTable(var table, _) when !table.fenced() ->
              values(table.query(), planning);
          case Project project -> {
            List<BoundExpression> below = values(project.input(), planning);
            yield below == null ? null : inline(project.expressions(), below);
          }
          default -> null;
        };
    // A user's function is called once in `FROM`, but might be called for each row elsewhere.
    return values != null
            && values.stream()
                .allMatch(
                    each -> PredicateSimplifier.isRowIndependent(each) && Conjuncts.movable(each))
            && UserCalls.in(values).isEmpty()
        ? values
        : null;
  }

  /// A call of constants that fails stays in `FROM`, where it fails even if nothing reads it.
  private static boolean isScalar(BoundExpression call, PlanningContext planning) {
    return !call.type().isRow()
        && !(Folding.isImmutable(call, false) && planning.limit(call) == null);
  }
}
