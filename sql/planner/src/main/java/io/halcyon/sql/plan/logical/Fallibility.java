package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.evaluate.TotalityAnalyzer;
import io.halcyon.sql.function.Operators;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Determines which expressions can raise an error. Such an expression must not be evaluated for
/// more rows than in the query as written. Stateless.
public final class Fallibility {
  private static final TotalityAnalyzer TOTALITY = new TotalityAnalyzer(UnaryOperator.identity());

  private Fallibility() {}

  /// Returns whether an expression can fail for some rows and not for others.
  public static boolean dependsOnRow(BoundExpression expression) {
    return canFail(expression, each -> Conjuncts.columns(each).isEmpty());
  }

  /// Returns whether an expression can fail, other than by the folding of its constants.
  public static boolean canFail(BoundExpression expression) {
    return canFail(expression, each -> Folding.isImmutable(each, true));
  }

  private static boolean canFail(BoundExpression expression, Predicate<BoundExpression> exempt) {
    boolean total =
        switch (expression) {
          case BoundExpression.Leaf _,
              BoundExpression.And _,
              BoundExpression.Or _,
              BoundExpression.Not _,
              BoundExpression.IsNull _,
              BoundExpression.IsTruth _,
              BoundExpression.Relabel _,
              BoundExpression.Conditional _,
              BoundExpression.RowConstructor _ ->
              true;
          case BoundExpression.DistinctFrom distinct -> Operators.compares(distinct.equality());
          case BoundExpression.ArrayConstructor array -> !array.nested();
          default -> TOTALITY.neverFails(expression, _ -> true);
        };
    return total
        ? BoundTrees.anyChild(expression, child -> canFail(child, exempt))
        : !exempt.test(expression);
  }
}
