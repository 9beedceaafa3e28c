package io.halcyon.sql.execute;

import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Says which conditions may be evaluated behind a {@link BoundQuery.Barrier}: those that can tell
/// nothing of the rows which it hides. An error may quote a value, and that it occurs at all says
/// something (PostgreSQL's manual, section 41.5).
///
/// @param folding makes constants of what is known to be such
record Leakproof(UnaryOperator<BoundExpression> folding) {
  /// Besides comparisons these fail for no value; indexes are made of them, and searched with them.
  private static final Pattern TOTAL =
      Pattern.compile(
          "lower|upper|jsonb?_(object_field|array_element)(_text)?|jsonb_(contains|contained|exists.*)"
              + "|array(contains|contained|overlap)|similarity_op|ts_match_(vq|qv)");

  private static final Set<String> LIKE = Set.of("textlike", "texticlike");

  static Leakproof in(EvaluationContext context) {
    return new Leakproof(expression -> Folding.fold(expression, context));
  }

  /// Returns a condition as it may be evaluated behind a barrier, at any point; null if it may not.
  @Nullable BoundExpression within(BoundQuery.Barrier barrier, BoundExpression condition) {
    if (!Conjuncts.movable(condition)) {
      return null;
    }
    if (tellsNothing(condition, true)) {
      return condition;
    }
    // So rows are still locked, and sent by shards, only if they meet it.
    if (barrier.input() instanceof BoundQuery.Filter(BoundQuery.Scan _, BoundExpression shown)
        && Conjuncts.movable(shown)) {
      return new BoundExpression.Case(
          condition.at(),
          Types.BOOL,
          -1,
          null,
          0,
          List.of(new BoundExpression.When(shown, condition)),
          new BoundExpression.Constant(condition.at(), Types.BOOL, -1, false));
    }
    return null;
  }

  /// @param whole whether it is a condition by itself. Such a one is checked after the barrier's
  ///   own, or when all that needs no row has been computed; so it may compare with what can fail
  private boolean tellsNothing(BoundExpression expression, boolean whole) {
    return switch (expression) {
      case BoundExpression.Leaf _ -> true;
      case BoundExpression.Call call -> isTotal(call) && operandsTellNothing(call, whole);
      case BoundExpression.QuantifiedArray in ->
          isTotal(in.function()) && operandsTellNothing(in, whole);
      case BoundExpression.RowComparison rows ->
          rows.comparisons().stream().allMatch(Leakproof::isTotal)
              && operandsTellNothing(rows, whole);
      case BoundExpression.ArrayConstructor list ->
          !list.nested() && operandsTellNothing(list, false);
      case BoundExpression.And _,
          BoundExpression.Or _,
          BoundExpression.Not _,
          BoundExpression.IsNull _,
          BoundExpression.IsTruth _,
          BoundExpression.Relabel _ ->
          operandsTellNothing(expression, false);
      default -> false;
    };
  }

  private boolean operandsTellNothing(BoundExpression expression, boolean whole) {
    return BoundTrees.allChildren(
        expression,
        operand -> (whole && Conjuncts.columns(operand).isEmpty()) || tellsNothing(operand, false));
  }

  private boolean isTotal(BoundExpression.Call call) {
    if (LIKE.contains(call.function().implementation())) {
      // One that ends with its escape character fails for the texts that get so far.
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
