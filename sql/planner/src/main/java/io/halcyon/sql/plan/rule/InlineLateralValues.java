package io.halcyon.sql.plan.rule;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Filter;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundQuery.Project;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.JoinKeyGuards;
import io.halcyon.sql.plan.logical.LogicalPlans;
import io.halcyon.sql.plan.logical.RuleName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replaces a lateral join with one row of `VALUES`, or with a `SELECT` without `FROM`, by a
/// projection. Its columns can then be join keys and index bounds.
///
/// ```
/// LateralJoin(a, Values[a.x + 1])       =>  Project[a.*, x + 1](a)
/// LateralJoin(a, Join(b, Values[a.x]))  =>  LateralJoin(Join(a, b), Values[a.x])
/// ```
///
/// The second form takes the right input apart until the values stand alone (Galindo-Legaria and
/// Joshi, "Orthogonal Optimization of Subqueries and Aggregation", 2001, section 2.3).
final class InlineLateralValues implements Rule {
  @Override
  public RuleName name() {
    return RuleName.INLINE_LATERAL_VALUES;
  }

  @Override
  public @Nullable BoundQuery apply(BoundQuery node, RuleContext context) {
    return Rule.belowFilter(
        node, input -> input instanceof Join join && join.lateral() ? inline(join) : null);
  }

  private static @Nullable BoundQuery inline(Join join) {
    if (DeterminismAnalyzer.hasEffects(join.right())) {
      return null;
    }
    OneRow row = OneRow.of(join.right());
    if (join.kind() == Kind.LEFT) {
      return row == null ? null : leftJoin(join, row);
    }
    if (join.kind() != Kind.INNER || (row == null && !joinsOuterValues(join.right()))) {
      return null;
    }
    BoundQuery pairs = row == null ? takenApart(join.left(), join.right()) : innerJoin(join, row);
    return LogicalPlans.filter(pairs, Conjuncts.of(join.condition()));
  }

  /// At most one row, computed without reading a table in `FROM`.
  ///
  /// @param predicates determine whether the row exists
  private record OneRow(List<BoundExpression> values, List<BoundExpression> predicates) {
    static @Nullable OneRow of(BoundQuery query) {
      return switch (query) {
        case BoundQuery.SingleRow _ -> new OneRow(List.of(), List.of());
        case BoundQuery.Rows rows when rows.rows().size() == 1 ->
            new OneRow(rows.rows().getFirst(), List.of());
        case Project project -> {
          OneRow input = of(project.input());
          List<BoundExpression> values = input == null ? null : input.inline(project.expressions());
          yield input == null || values == null ? null : new OneRow(values, input.predicates);
        }
        case Filter filter -> {
          OneRow input = of(filter.input());
          List<BoundExpression> more =
              input == null ? null : input.inline(Conjuncts.of(filter.condition()));
          yield input == null || more == null
              ? null
              : new OneRow(input.values, Conjuncts.union(input.predicates, more));
        }
        default -> null;
      };
    }

    private @Nullable List<BoundExpression> inline(List<BoundExpression> expressions) {
      return expressions.stream().allMatch(each -> Conjuncts.substitutable(each, values))
          ? Lists.map(expressions, each -> Conjuncts.inline(each, values))
          : null;
    }
  }

  private static BoundQuery innerJoin(Join join, OneRow row) {
    BoundQuery left = join.left();
    return extended(
        join, LogicalPlans.filter(left, over(left, row.predicates)), over(left, row.values));
  }

  /// Each value is NULL unless the row exists and meets the join's condition.
  private static @Nullable BoundQuery leftJoin(Join join, OneRow row) {
    BoundQuery left = join.left();
    List<BoundExpression> values = over(left, row.values);
    List<BoundExpression> columns = LogicalPlans.columns(left, 0, left.columns().size());
    columns.addAll(values);
    List<BoundExpression> tests = new ArrayList<>(over(left, row.predicates));
    for (BoundExpression conjunct : Conjuncts.of(join.condition())) {
      if (!DeterminismAnalyzer.isDeterministic(conjunct)
          || !Conjuncts.substitutable(conjunct, columns)) {
        return null;
      }
      if (!(conjunct instanceof BoundExpression.Constant constant
          && Boolean.TRUE.equals(constant.value()))) {
        tests.add(Conjuncts.inline(conjunct, columns));
      }
    }
    if (tests.isEmpty()) {
      return extended(join, left, values);
    }
    // Unlike NULL, false keeps the next operand of AND from being evaluated.
    BoundExpression matches =
        Conjuncts.all(
            Lists.map(tests, test -> new BoundExpression.IsTruth(test.at(), test, true, false)));
    return extended(join, left, Lists.map(values, value -> JoinKeyGuards.onlyIf(matches, value)));
  }

  private static List<BoundExpression> over(BoundQuery left, List<BoundExpression> expressions) {
    return Lists.map(expressions, each -> BoundTrees.appendToOuterRow(each, left.columns().size()));
  }

  private static BoundQuery extended(Join join, BoundQuery left, List<BoundExpression> values) {
    List<BoundExpression> all = LogicalPlans.columns(left, 0, left.columns().size());
    all.addAll(values);
    return new Project(left, join.columns(), List.copyOf(all));
  }

  /// Returns whether a query joins an input with values computed from the nearest outer row.
  static boolean joinsOuterValues(BoundQuery query) {
    return joinsOuterValues(query, 1);
  }

  /// @param level how many levels up the outer row is
  private static boolean joinsOuterValues(BoundQuery query, int level) {
    return switch (query) {
      case Project project -> joinsOuterValues(project.input(), level);
      case Filter filter -> joinsOuterValues(filter.input(), level);
      case Join join when join.kind() == Kind.INNER || join.kind() == Kind.LEFT ->
          hasOuterValues(join.left(), level)
              || hasOuterValues(join.right(), join.lateral() ? level + 1 : level);
      default -> false;
    };
  }

  private static boolean hasOuterValues(BoundQuery query, int level) {
    return readsNoTable(query) ? OuterReferences.at(query, level) : joinsOuterValues(query, level);
  }

  private static boolean readsNoTable(BoundQuery query) {
    return switch (query) {
      case BoundQuery.SingleRow _, BoundQuery.Rows _ -> true;
      case Project _, Filter _, BoundQuery.SetOperation _ ->
          LogicalPlans.inputs(query).stream().allMatch(InlineLateralValues::readsNoTable);
      default -> false;
    };
  }

  /// Returns the lateral cross join of two queries, with the top node of the right one above it.
  private static BoundQuery takenApart(BoundQuery left, BoundQuery right) {
    int width = left.columns().size();
    return switch (right) {
      case Project project -> {
        List<BoundExpression> all = LogicalPlans.columns(left, 0, width);
        all.addAll(over(left, project.expressions()));
        yield new Project(
            join(Kind.INNER, left, project.input(), null),
            Join.cross(left, right).columns(),
            List.copyOf(all));
      }
      case Filter filter ->
          new Filter(
              join(Kind.INNER, left, filter.input(), null),
              BoundTrees.appendToOuterRow(filter.condition(), width));
      case Join join -> {
        BoundExpression on = join.condition();
        yield join(
            join.kind(),
            join(Kind.INNER, left, join.left(), null),
            join.lateral()
                ? BoundTrees.remapOuterRow(join.right(), index -> index + width, -1)
                : join.right(),
            on == null ? null : BoundTrees.appendToOuterRow(on, width));
      }
      default -> throw new IllegalArgumentException("no join within " + right.getClass());
    };
  }

  /// Returns a join that is lateral only if its right input refers to the left.
  private static Join join(
      Kind kind, BoundQuery left, BoundQuery right, @Nullable BoundExpression on) {
    boolean lateral = !OuterReferences.columns(right).isEmpty();
    return Join.of(kind, left, lateral ? right : BoundTrees.withoutRowAround(right), on, lateral);
  }
}
