package io.halcyon.sql.evaluate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function.Volatility;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Constant folding. Errors are raised here, even in a branch that no row would take (PostgreSQL's
/// manual, 4.2.14).
public final class Folding {
  private static final ExecutorState.Kind<BoundExpression, CompiledExpression> OPERATION =
      new ExecutorState.Kind<>(expression -> 1 + BoundTrees.children(expression).size());

  private Folding() {}

  /// Returns the expression with its constant subexpressions evaluated.
  public static BoundExpression fold(BoundExpression expression, EvaluationContext context) {
    try {
      return simplified(expression, context);
    } catch (SqlError e) {
      if (!e.isOfValue() || UserCalls.in(List.of(expression)).isEmpty()) {
        throw e;
      }
      // User-defined functions are not folded, and one may guard the subexpression that failed.
      return expression;
    }
  }

  private static BoundExpression simplified(BoundExpression expression, EvaluationContext context) {
    return switch (expression) {
      case BoundExpression.Parameter parameter ->
          constant(parameter, context.parameters().get(parameter.number() - 1));
      case BoundExpression.And(var at, var operands) -> {
        List<BoundExpression> kept = logic(operands, true, context);
        yield kept.size() > 1
            ? new BoundExpression.And(at, kept)
            : kept.isEmpty() ? constant(expression, true) : kept.getFirst();
      }
      case BoundExpression.Or(var at, var operands) -> {
        List<BoundExpression> kept = logic(operands, false, context);
        yield kept.size() > 1
            ? new BoundExpression.Or(at, kept)
            : kept.isEmpty() ? constant(expression, false) : kept.getFirst();
      }
      case BoundExpression.RuntimeValue value ->
          constant(value, context.runtimeValue(value.slot()));
      case BoundExpression.Case branches -> caseOf(branches, context);
      case BoundExpression.Coalesce coalesce -> coalesce(coalesce, context);
      case BoundExpression.Subquery subquery -> subquery;
      default -> {
        BoundExpression folded =
            BoundTrees.replaceChildren(expression, child -> simplified(child, context));
        yield isConstant(folded) ? evaluated(expression, folded, context) : folded;
      }
    };
  }

  private static BoundExpression constant(BoundExpression like, @Nullable Object value) {
    return new BoundExpression.Constant(like.at(), like.type(), like.modifier(), value);
  }

  /// Folds operands up to the first one that decides the result, and drops neutral constants.
  private static List<BoundExpression> logic(
      List<BoundExpression> operands, boolean all, EvaluationContext context) {
    List<BoundExpression> kept = new ArrayList<>();
    for (BoundExpression operand : operands) {
      BoundExpression folded = simplified(operand, context);
      if (folded instanceof BoundExpression.Constant(_, _, _, @Nullable Object value)
          && value instanceof Boolean truth) {
        if (truth != all) {
          return List.of(folded);
        }
        continue;
      }
      kept.add(folded);
    }
    return kept;
  }

  @SuppressWarnings("ReferenceEquality") // matches the operand by identity
  private static BoundExpression caseOf(BoundExpression.Case branches, EvaluationContext context) {
    if (branches.operand() != null) {
      BoundExpression operand = simplified(branches.operand(), context);
      if (operand instanceof BoundExpression.Constant constant) {
        BoundExpression plain = withOperand(branches, constant);
        return caseOf((BoundExpression.Case) plain, context);
      }
      // Folding the operand again would double the time for each level of nested CASE operands.
      return BoundTrees.replaceChildren(
          branches, child -> child == branches.operand() ? operand : simplified(child, context));
    }
    List<BoundExpression.When> whens = new ArrayList<>();
    for (BoundExpression.When when : branches.whens()) {
      BoundExpression condition = simplified(when.condition(), context);
      if (condition instanceof BoundExpression.Constant(_, _, _, @Nullable Object value)) {
        if (Boolean.TRUE.equals(value)) {
          BoundExpression result = simplified(when.result(), context);
          return whens.isEmpty() ? result : rebuilt(branches, whens, result);
        }
        continue;
      }
      whens.add(new BoundExpression.When(condition, simplified(when.result(), context)));
    }
    BoundExpression otherwise = simplified(branches.otherwise(), context);
    return whens.isEmpty() ? otherwise : rebuilt(branches, whens, otherwise);
  }

  private static BoundExpression rebuilt(
      BoundExpression.Case branches, List<BoundExpression.When> whens, BoundExpression otherwise) {
    return new BoundExpression.Case(
        branches.at(),
        branches.type(),
        branches.modifier(),
        null,
        branches.slot(),
        List.copyOf(whens),
        otherwise);
  }

  /// Substitutes the constant operand for its placeholders.
  private static BoundExpression withOperand(
      BoundExpression.Case branches, BoundExpression.Constant operand) {
    List<BoundExpression.When> whens = new ArrayList<>();
    for (BoundExpression.When when : branches.whens()) {
      whens.add(
          new BoundExpression.When(
              replaced(when.condition(), branches.slot(), operand), when.result()));
    }
    return rebuilt(branches, whens, replaced(branches.otherwise(), branches.slot(), operand));
  }

  private static BoundExpression replaced(
      BoundExpression expression, int slot, BoundExpression.Constant operand) {
    if (expression instanceof BoundExpression.Placeholder placeholder
        && placeholder.slot() == slot) {
      return operand;
    }
    // Placeholders in a nested CASE belong to that CASE.
    return expression instanceof BoundExpression.Case
        ? expression
        : BoundTrees.replaceChildren(expression, child -> replaced(child, slot, operand));
  }

  private static BoundExpression coalesce(
      BoundExpression.Coalesce coalesce, EvaluationContext context) {
    List<BoundExpression> kept = new ArrayList<>();
    for (BoundExpression operand : coalesce.operands()) {
      BoundExpression folded = simplified(operand, context);
      if (folded instanceof BoundExpression.Constant(_, _, _, @Nullable Object value)) {
        if (value == null) {
          continue;
        }
        kept.add(folded);
        break;
      }
      kept.add(folded);
    }
    if (kept.isEmpty()) {
      return constant(coalesce, null);
    }
    return kept.size() == 1
        ? kept.getFirst()
        : new BoundExpression.Coalesce(
            coalesce.at(), coalesce.type(), coalesce.modifier(), List.copyOf(kept));
  }

  /// Returns whether an expression is immutable and has only constant operands.
  private static boolean isConstant(BoundExpression expression) {
    return isFoldable(expression)
        && BoundTrees.allChildren(expression, BoundExpression.Constant.class::isInstance);
  }

  /// Returns whether folding can compute an expression, whatever the parameters and runtime values
  /// are.
  static boolean foldsToConstant(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Constant _,
          BoundExpression.Parameter _,
          BoundExpression.RuntimeValue _ ->
          true;
      case BoundExpression.Subquery _ -> false;
      default ->
          isFoldable(expression) && BoundTrees.allChildren(expression, Folding::foldsToConstant);
    };
  }

  /// Returns the value of an expression that {@link #foldsToConstant}.
  static @Nullable Object constantValue(BoundExpression expression, EvaluationContext context) {
    BoundExpression folded = simplified(expression, context);
    // Folding leaves an `AND` or `OR` of several NULLs.
    return folded instanceof BoundExpression.Constant constant
        ? constant.value()
        : CompiledExpression.of(folded, 0).evaluate(Batch.SINGLE_ROW, context).get(0);
  }

  private static boolean isFoldable(BoundExpression expression) {
    if (expression instanceof BoundExpression.Leaf
        || expression instanceof BoundExpression.Aggregate
        || isStableConversion(expression)
        || UserCalls.ofOperator(expression) != null) {
      return false;
    }
    return !(expression instanceof BoundExpression.Call call)
        || (call.function().volatility() == Volatility.IMMUTABLE
            && !call.function().returnsSet()
            && Kernels.has(call.function()));
  }

  /// Returns whether an expression is a cast through text that may depend on the time zone, the
  /// date style or the search path, which the statement may change.
  public static boolean isStableConversion(BoundExpression expression) {
    return expression instanceof BoundExpression.TextConversion(_, var type, _, var operand)
        && (hasTextBySettings(type) || hasTextBySettings(operand.type()));
  }

  private static boolean hasTextBySettings(SqlType type) {
    SqlType single = type.isArray() ? Types.elementOf(type) : type;
    return single.category() == 'D'
        || single.category() == 'T'
        || single.isRow()
        || single.isRanges()
        || Types.namesObjects(single);
  }

  /// Evaluates an operation on constants. A statement keeps the operation compiled over a row of
  /// its operands.
  ///
  /// @param folded the original with constants as operands
  private static BoundExpression evaluated(
      BoundExpression original, BoundExpression folded, EvaluationContext context) {
    boolean cachesValues =
        original instanceof BoundExpression.QuantifiedArray
            || (original instanceof BoundExpression.Call call
                && Kernels.cachesValues(call.function()));
    CompiledExpression kept =
        cachesValues
            ? null
            : context.executorState().find(OPERATION, original, Folding::overOperands);
    if (kept == null) {
      return constant(
          folded, CompiledExpression.of(folded, 0).evaluate(Batch.SINGLE_ROW, context).get(0));
    }
    List<Vector> operands =
        Lists.map(
            BoundTrees.children(folded),
            each ->
                Vector.repeat(
                    each.type().physicalType(), ((BoundExpression.Constant) each).value(), 1));
    return constant(folded, kept.evaluate(new Batch(1, operands), context).get(0));
  }

  private static CompiledExpression overOperands(BoundExpression operation) {
    int[] count = {0};
    BoundExpression overColumns =
        BoundTrees.replaceChildren(
            operation,
            each ->
                new BoundExpression.Column(
                    each.at(), each.type(), each.modifier(), 0, count[0]++, "", ""));
    return CompiledExpression.of(overColumns, count[0]);
  }

  /// Returns whether an expression is known to have the same value in every session.
  ///
  /// @param givenParameters whether it may depend on the statement's parameters
  public static boolean isImmutable(BoundExpression expression, boolean givenParameters) {
    boolean own =
        switch (expression) {
          case BoundExpression.Parameter _ -> givenParameters;
          case BoundExpression.Call call ->
              call.function().volatility() == Volatility.IMMUTABLE
                  && !call.function().isOfUsers()
                  && !call.function().readsSettings()
                  && !call.function().returnsSet();
          case BoundExpression.Constant _,
              BoundExpression.Relabel _,
              BoundExpression.ArrayConstructor _,
              BoundExpression.IsNull _,
              BoundExpression.Not _ ->
              true;
          default -> false;
        };
    return own && BoundTrees.allChildren(expression, child -> isImmutable(child, givenParameters));
  }
}
