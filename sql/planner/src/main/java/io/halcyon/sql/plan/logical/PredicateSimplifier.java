package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Column;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.function.Function.Volatility;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Replaces parameters and stable functions in predicates with their values, and removes the
/// branches that these values decide. Other operands stay as written, so that they still match the
/// predicates of partial indexes.
///
/// @param values returns the value of an expression, or null if it is not known
/// @param generic returns the form of a comparison or call that keeps its operands; null to replace
///   them
public record PredicateSimplifier(
    Function<BoundExpression, @Nullable Constant> values,
    Function<BoundExpression, @Nullable BoundExpression> generic) {
  public PredicateSimplifier(Function<BoundExpression, @Nullable Constant> values) {
    this(values, _ -> null);
  }

  /// Returns whether an expression has one value throughout its statement and needs no row.
  public static boolean isRowIndependent(BoundExpression value) {
    return switch (value) {
      case Column _, Subquery _, BoundExpression.Placeholder _, RuntimeValue _ -> false;
      case Call call when call.function().volatility() == Volatility.VOLATILE -> false;
      case BoundExpression _ when UserCalls.hasVolatileOperator(value) -> false;
      default -> BoundTrees.allChildren(value, PredicateSimplifier::isRowIndependent);
    };
  }

  /// Evaluates a row-independent expression.
  public static Constant evaluate(BoundExpression value, EvaluationContext context) {
    return new Constant(
        value.at(), value.type(), value.modifier(), CompiledExpression.value(value, context));
  }

  /// Returns the remaining conjuncts of a predicate, or null if no row can satisfy it.
  public @Nullable List<BoundExpression> simplify(BoundExpression predicate) {
    Constant truth = values.apply(predicate);
    if (truth != null) {
      return Boolean.TRUE.equals(truth.value()) ? List.of() : null;
    }
    return switch (predicate) {
      case BoundExpression.And and -> conjunction(and);
      case BoundExpression.Or or -> disjunction(or);
      case BoundExpression.Case choice when choice.operand() == null -> branch(choice);
      case Call _, QuantifiedArray _, BoundExpression.RowComparison _ ->
          List.of(
              Objects.requireNonNullElseGet(
                  generic.apply(predicate),
                  () -> BoundTrees.replaceChildren(predicate, this::operand)));
      default -> List.of(predicate);
    };
  }

  private @Nullable List<BoundExpression> conjunction(BoundExpression.And and) {
    List<BoundExpression> all = new ArrayList<>();
    for (BoundExpression operand : and.operands()) {
      List<BoundExpression> left = simplify(operand);
      if (left == null) {
        return null;
      }
      all.addAll(left);
    }
    return all;
  }

  private @Nullable List<BoundExpression> disjunction(BoundExpression.Or or) {
    List<BoundExpression> open = new ArrayList<>();
    for (BoundExpression operand : or.operands()) {
      List<BoundExpression> left = simplify(operand);
      if (left != null && left.isEmpty()) {
        return left;
      }
      if (left != null) {
        open.add(Conjuncts.all(left));
      }
    }
    if (open.size() > 1) {
      return List.of(new BoundExpression.Or(or.at(), open));
    }
    return open.isEmpty() ? null : Conjuncts.of(open.getFirst());
  }

  /// Simplifies an optional filter such as `CASE WHEN $1 IS NULL THEN true ELSE a = $1 END`.
  private @Nullable List<BoundExpression> branch(BoundExpression.Case choice) {
    for (BoundExpression.When when : choice.whens()) {
      Constant truth = values.apply(when.condition());
      if (truth == null) {
        return List.of(choice);
      }
      if (Boolean.TRUE.equals(truth.value())) {
        return simplify(when.result());
      }
    }
    return simplify(choice.otherwise());
  }

  private BoundExpression operand(BoundExpression operand) {
    if (isRowIndependent(operand)) {
      return variesByExecution(operand)
          ? Objects.requireNonNullElse(values.apply(operand), operand)
          : operand;
    }
    // The optional filter `a = coalesce($1, a)`.
    Constant first =
        operand instanceof BoundExpression.Coalesce choice
            ? values.apply(choice.operands().getFirst())
            : null;
    return first != null && first.value() != null ? first : operand;
  }

  /// Returns whether an expression has a parameter or a stable function.
  public static boolean variesByExecution(BoundExpression value) {
    return value instanceof BoundExpression.Parameter
        || value instanceof BoundExpression.ContextValue
        || Folding.isStableConversion(value)
        || (value instanceof Call call && call.function().volatility() == Volatility.STABLE)
        || BoundTrees.anyChild(value, PredicateSimplifier::variesByExecution);
  }
}
