package io.halcyon.sql.plan.logical;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Splits, combines and rewrites predicates for pushdown. Stateless.
public final class Conjuncts {
  /// The maximum number of nodes that an expression may gain when it is pushed below a projection.
  private static final int GROWTH_MAX = 1_000;

  private Conjuncts() {}

  /// Returns the conjuncts of a predicate.
  public static List<BoundExpression> of(@Nullable BoundExpression condition) {
    List<BoundExpression> found = new ArrayList<>();
    if (condition != null) {
      collect(condition, found);
    }
    return found;
  }

  private static void collect(BoundExpression condition, List<BoundExpression> found) {
    if (condition instanceof BoundExpression.And(_, var operands)) {
      operands.forEach(operand -> collect(operand, found));
    } else {
      found.add(condition);
    }
  }

  /// Returns the finder's first result among the conjuncts of each disjunct, or null if some
  /// disjunct has no result.
  ///
  /// @param finder returns null for a conjunct that does not match
  public static <T> @Nullable List<T> inEach(
      List<BoundExpression> alternatives,
      java.util.function.Function<BoundExpression, @Nullable T> finder) {
    List<T> found = new ArrayList<>();
    for (BoundExpression alternative : alternatives) {
      of(alternative).stream()
          .map(finder)
          .filter(Objects::nonNull)
          .findFirst()
          .ifPresent(found::add);
    }
    return found.size() == alternatives.size() ? found : null;
  }

  /// Returns the conjunction of predicates.
  ///
  /// @param conditions at least one
  public static BoundExpression all(List<BoundExpression> conditions) {
    return conditions.size() == 1
        ? conditions.getFirst()
        : new BoundExpression.And(conditions.getFirst().at(), List.copyOf(conditions));
  }

  /// Returns a reference to an output column of a query.
  public static BoundExpression.Column column(BoundQuery query, int index) {
    BoundQuery.OutputColumn column = query.columns().get(index);
    return new BoundExpression.Column(
        new Position(0), column.type(), column.modifier(), 0, index, "", column.name());
  }

  /// Returns whether an expression may be moved to another place in the plan. It must contain no
  /// correlated subquery and no volatile or set-returning call.
  public static boolean movable(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Subquery subquery -> !OuterReferences.in(subquery.query());
      case BoundExpression.Call call
          when call.function().volatility() == Function.Volatility.VOLATILE
              || call.function().returnsSet() ->
          false;
      default -> BoundTrees.allChildren(expression, Conjuncts::movable);
    };
  }

  /// Adds the input columns that an expression references to `found`.
  public static void columns(BoundExpression expression, BitSet found) {
    if (expression instanceof BoundExpression.Column column) {
      if (column.levelsUp() == 0) {
        found.set(column.index());
      }
      return;
    }
    if (expression instanceof BoundExpression.Subquery subquery) {
      found.or(OuterReferences.columns(subquery.query()));
      return;
    }
    BoundTrees.children(expression).forEach(child -> columns(child, found));
  }

  /// Returns the input columns that an expression references.
  public static BitSet columns(BoundExpression expression) {
    BitSet found = new BitSet();
    columns(expression, found);
    return found;
  }

  /// Returns whether `left` references only the left input of a join, and `right` only the right
  /// input.
  public static boolean areApart(BoundExpression left, BoundExpression right, int leftWidth) {
    BitSet ofLeft = columns(left);
    return !ofLeft.isEmpty()
        && ofLeft.nextSetBit(leftWidth) < 0
        && columns(right).nextSetBit(0) >= leftWidth;
  }

  /// Returns whether an expression stays small when its columns are replaced by `replacements`.
  /// Across nested queries that each use an input column twice, its size would double at every
  /// level.
  public static boolean substitutable(
      BoundExpression expression, List<BoundExpression> replacements) {
    return growth(expression, replacements) <= GROWTH_MAX;
  }

  private static int growth(BoundExpression expression, List<BoundExpression> replacements) {
    if (expression instanceof BoundExpression.Column column && column.levelsUp() == 0) {
      return sum(replacements.get(column.index()), Conjuncts::size);
    }
    return sum(expression, child -> growth(child, replacements));
  }

  private static int size(BoundExpression expression) {
    return 1 + sum(expression, Conjuncts::size);
  }

  /// Sums a measure over an expression's operands, stopping once the sum exceeds the growth limit.
  private static int sum(BoundExpression expression, ToIntFunction<BoundExpression> each) {
    int sum = 0;
    for (BoundExpression child : BoundTrees.children(expression)) {
      sum += each.applyAsInt(child);
      if (sum > GROWTH_MAX) {
        break;
      }
    }
    return sum;
  }

  /// Returns the expression with each input column replaced.
  public static BoundExpression substitute(
      BoundExpression expression, IntFunction<BoundExpression> replacement) {
    if (expression instanceof BoundExpression.Column column && column.levelsUp() == 0) {
      return BoundExpression.Relabel.collatingLike(
          column.type(), replacement.apply(column.index()));
    }
    return BoundTrees.replaceChildren(expression, child -> substitute(child, replacement));
  }

  /// As {@link #substitute}, in the expression's subqueries too.
  public static BoundExpression inline(BoundExpression expression, List<BoundExpression> columns) {
    return BoundTrees.replaceColumns(
        expression,
        reference -> {
          BoundExpression.Column column = (BoundExpression.Column) reference;
          return BoundExpression.Relabel.collatingLike(
              column.type(), BoundTrees.raise(columns.get(column.index()), column.levelsUp()));
        });
  }

  /// Returns the columns of the row that any of some expressions reads.
  public static BitSet columns(List<? extends BoundExpression> expressions) {
    BitSet found = new BitSet();
    expressions.forEach(expression -> columns(expression, found));
    return found;
  }

  /// Returns the conjunction of predicates; null if there are none.
  public static @Nullable BoundExpression allOrNull(List<BoundExpression> predicates) {
    return predicates.isEmpty() ? null : all(predicates);
  }

  /// Appends predicates to others, except those that would be checked twice.
  public static List<BoundExpression> union(
      List<BoundExpression> first, List<BoundExpression> second) {
    List<BoundExpression> all = new ArrayList<>(first);
    all.addAll(
        Lists.filter(
            second, each -> !(first.contains(each) && DeterminismAnalyzer.isDeterministic(each))));
    return all;
  }

  /// Returns the operands of nested `OR`s, or the predicate itself if it is not an `OR`.
  public static List<BoundExpression> disjuncts(BoundExpression predicate) {
    return predicate instanceof BoundExpression.Or or
        ? or.operands().stream().flatMap(each -> disjuncts(each).stream()).toList()
        : List.of(predicate);
  }

  /// Rewrites an expression over a projection into one over the projection's input. Returns null if
  /// it reads a column outside `projection` or one that must not be evaluated twice, or if it would
  /// grow too large.
  public static @Nullable BoundExpression below(
      BoundExpression expression, List<BoundExpression> projection) {
    boolean passes =
        columns(expression).stream()
            .allMatch(i -> i < projection.size() && movable(projection.get(i)));
    return passes && substitutable(expression, projection) ? inline(expression, projection) : null;
  }
}
