package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.ExecutorState;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.plan.logical.PredicateSimplifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table access that stays the same in every execution, so that its compiled predicates can be
/// kept. Runtime values replace its stable operands, such as `now()`, which a scan evaluates once.
/// Immutable.
///
/// @param access null if values decide which predicates remain
/// @param stable the operand of each runtime value; the first has slot -1, the second -2
record ScanOperands(@Nullable TableAccess access, List<BoundExpression> stable) {
  private static final ExecutorState.Kind<TableAccess, ScanOperands> KIND =
      new ExecutorState.Kind<>(access -> ExecutorState.nodes(access.conditions()));

  static ScanOperands of(TableAccess planned, ExecutorState state) {
    return state.get(KIND, planned, ScanOperands::derive);
  }

  private static ScanOperands derive(TableAccess planned) {
    // A partition may have indexes of its own, which are chosen by value.
    if (planned.relation().partitioned()
        || Lists.any(planned.conditions(), ScanOperands::mayBeDecided)) {
      return new ScanOperands(null, List.of());
    }
    List<BoundExpression> stable = new ArrayList<>();
    List<BoundExpression> conditions =
        Lists.map(planned.conditions(), each -> withRuntimeValues(each, stable));
    return new ScanOperands(
        stable.isEmpty()
            ? planned
            : new TableAccess(
                planned.relation(),
                planned.columns(),
                conditions,
                planned.rowsMax(),
                planned.lock()),
        List.copyOf(stable));
  }

  /// Returns whether {@link PredicateSimplifier} may remove a predicate or one of its branches.
  private static boolean mayBeDecided(BoundExpression predicate) {
    return PredicateSimplifier.isRowIndependent(predicate)
        || switch (predicate) {
          case BoundExpression.And _, BoundExpression.Or _ ->
              BoundTrees.anyChild(predicate, ScanOperands::mayBeDecided);
          case BoundExpression.Case _ -> true;
          default -> BoundTrees.anyChild(predicate, BoundExpression.Coalesce.class::isInstance);
        };
  }

  private static BoundExpression withRuntimeValues(
      BoundExpression predicate, List<BoundExpression> stable) {
    int before = stable.size();
    BoundExpression changed =
        switch (predicate) {
          case BoundExpression.And _, BoundExpression.Or _ ->
              BoundTrees.replaceChildren(predicate, each -> withRuntimeValues(each, stable));
          case BoundExpression.Call _,
              BoundExpression.QuantifiedArray _,
              BoundExpression.RowComparison _ ->
              BoundTrees.replaceChildren(predicate, each -> operand(each, stable));
          default -> predicate;
        };
    return stable.size() == before ? predicate : changed;
  }

  private static BoundExpression operand(BoundExpression operand, List<BoundExpression> stable) {
    if (Folding.isImmutable(operand, true)
        || !PredicateSimplifier.isRowIndependent(operand)
        || !PredicateSimplifier.variesByExecution(operand)) {
      return operand;
    }
    stable.add(operand);
    return new BoundExpression.RuntimeValue(
        operand.at(), operand.type(), operand.modifier(), -stable.size(), 0);
  }

  /// Evaluates the stable operands, and returns the context in which the access is read.
  EvaluationContext bind(EvaluationContext context) {
    EvaluationContext bound = context;
    for (int i = 0; i < stable.size(); i++) {
      bound = bound.with(-1 - i, CompiledExpression.value(stable.get(i), context));
    }
    return bound;
  }
}
