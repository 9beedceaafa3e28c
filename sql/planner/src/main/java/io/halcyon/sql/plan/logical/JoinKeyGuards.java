package io.halcyon.sql.plan.logical;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Wraps join key expressions that can fail in a `CASE`. A join evaluates its keys for all rows of
/// an input in advance. That can fail for rows that an earlier predicate excludes, as in `l.kind =
/// 'user' AND r.id = l.reference::int`. Stateless.
public final class JoinKeyGuards {
  private JoinKeyGuards() {}

  /// Returns the predicates of a join with guards added. In a predicate that compares both inputs,
  /// each operand is guarded by the predicates on its input alone: those that precede it, and those
  /// that cannot fail.
  public static List<BoundExpression> guardPredicates(List<BoundExpression> on, int leftWidth) {
    return guardPredicates(on, List.of(), leftWidth);
  }

  private static List<BoundExpression> guardPredicates(
      List<BoundExpression> conditions, List<BoundExpression> given, int leftWidth) {
    List<BoundExpression> before = new ArrayList<>(given);
    for (BoundExpression condition : conditions) {
      if (isGuard(condition, leftWidth) && !Fallibility.dependsOnRow(condition)) {
        before.add(condition);
      }
    }
    List<BoundExpression> all = new ArrayList<>();
    for (BoundExpression condition : conditions) {
      if (isOfBoth(condition, leftWidth)) {
        all.add(guarded(condition, before, leftWidth));
      } else {
        all.add(condition);
        if (isGuard(condition, leftWidth) && Fallibility.dependsOnRow(condition)) {
          before.add(condition);
        }
      }
    }
    return all;
  }

  private static boolean isGuard(BoundExpression condition, int leftWidth) {
    return !isOfBoth(condition, leftWidth) && Conjuncts.movable(condition);
  }

  private static BoundExpression guarded(
      BoundExpression condition, List<BoundExpression> before, int leftWidth) {
    return switch (condition) {
      case BoundExpression.Or _ ->
          BoundTrees.replaceChildren(
              condition,
              each -> Conjuncts.all(guardPredicates(Conjuncts.of(each), before, leftWidth)));
      case BoundExpression.Call _, BoundExpression.QuantifiedArray _ ->
          BoundTrees.replaceChildren(condition, each -> onlyIf(before, each, leftWidth));
      default -> condition;
    };
  }

  private static BoundExpression onlyIf(
      List<BoundExpression> before, BoundExpression value, int leftWidth) {
    boolean left = isOfLeft(value, leftWidth);
    List<BoundExpression> guards = Lists.filter(before, each -> isOfLeft(each, leftWidth) == left);
    if (guards.isEmpty() || !Fallibility.dependsOnRow(value) || isOfBoth(value, leftWidth)) {
      return value;
    }
    return onlyIf(Conjuncts.all(guards), value);
  }

  /// Returns `CASE WHEN guard THEN value END`.
  public static BoundExpression onlyIf(BoundExpression guard, BoundExpression value) {
    return new BoundExpression.Case(
        value.at(),
        value.type(),
        value.modifier(),
        null,
        0,
        List.of(new BoundExpression.When(guard, value)),
        new BoundExpression.Constant(value.at(), value.type(), value.modifier(), null));
  }

  private static boolean isOfLeft(BoundExpression expression, int leftWidth) {
    return Conjuncts.columns(expression).nextSetBit(leftWidth) < 0;
  }

  private static boolean isOfBoth(BoundExpression expression, int leftWidth) {
    BitSet columns = Conjuncts.columns(expression);
    return columns.nextSetBit(leftWidth) >= 0 && columns.nextSetBit(0) < leftWidth;
  }
}
