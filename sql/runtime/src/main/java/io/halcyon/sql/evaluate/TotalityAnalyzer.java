package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operators;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// Determines which expressions are total, that is, cannot fail for any row. Those may be evaluated
/// for rows that other predicates would have filtered out.
///
/// @param folding folds constant expressions
public record TotalityAnalyzer(UnaryOperator<BoundExpression> folding) {

  /// The functions besides comparisons that never fail. Indexes are defined on them and searched
  /// with them.
  private static final Pattern TOTAL =
      Pattern.compile(
          "lower|upper|jsonb?_(object_field|array_element)(_text)?|jsonb_(contains|contained|exists.*)"
              + "|array(contains|contained|overlap)|similarity_op|ts_match_(vq|qv)"
              + "|row_ctid|tid_keys?|ltree_r?isparent|nlevel|cube_(contains|contained|overlap)"
              + "|(multi)?range_(over.*|contain.*|adjacent.*|before.*|after.*)|elem_contained_by_.*");

  private static final Set<String> LIKE = Set.of("textlike", "texticlike");

  public boolean neverFails(BoundExpression expression) {
    return neverFails(expression, _ -> false);
  }

  /// Like {@link #neverFails(BoundExpression)}, but ignores the exempt operands of a top-level
  /// comparison.
  public boolean neverFails(BoundExpression expression, Predicate<BoundExpression> exempt) {
    return switch (expression) {
      case BoundExpression.Leaf _ -> true;
      case BoundExpression.Call call -> isTotal(call) && operandsNeverFail(call, exempt);
      case BoundExpression.QuantifiedArray in ->
          isTotal(in.function()) && operandsNeverFail(in, exempt);
      case BoundExpression.RowComparison rows ->
          rows.comparisons().stream().allMatch(TotalityAnalyzer::isTotal)
              && operandsNeverFail(rows, exempt);
      case BoundExpression.ArrayConstructor list ->
          !list.nested() && operandsNeverFail(list, _ -> false);
      case BoundExpression.And _,
          BoundExpression.Or _,
          BoundExpression.Not _,
          BoundExpression.IsNull _,
          BoundExpression.IsTruth _,
          BoundExpression.Relabel _ ->
          operandsNeverFail(expression, _ -> false);
      default -> false;
    };
  }

  private boolean operandsNeverFail(BoundExpression expression, Predicate<BoundExpression> exempt) {
    return BoundTrees.allChildren(
        expression, operand -> exempt.test(operand) || neverFails(operand));
  }

  private boolean isTotal(BoundExpression.Call call) {
    if (LIKE.contains(call.function().implementation())) {
      // A pattern that ends with its escape character fails for the strings that match up to there.
      return folding.apply(call.arguments().getLast())
              instanceof BoundExpression.Constant(_, _, _, String pattern)
          && !pattern.endsWith("\\");
    }
    return isTotal(call.function());
  }

  private static boolean isTotal(Function function) {
    return !function.isOfUsers()
        && (TOTAL.matcher(function.implementation()).matches() || Operators.compares(function));
  }
}
