package io.halcyon.sql.execute;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Tells the only scan below a locking operator, through its evaluation context, whether the rows
/// that it is asked for are locked at once. They are not if a cursor reads ahead. Owned by the
/// statement's thread.
public final class LockDemand {
  /// Next to the slot of {@link SkipLockedSearch}.
  private static final int SLOT = Integer.MIN_VALUE + 1;

  private boolean locking;

  /// Returns the test for whether a scan's next rows are locked at once.
  public static BooleanSupplier of(EvaluationContext context) {
    LockDemand demand = (LockDemand) context.runtimeValues().get(SLOT);
    return () -> demand != null && demand.locking;
  }

  /// Returns the context for the plan of a locking operator's candidates. The plan may be in a
  /// subquery of another such plan.
  EvaluationContext enter(PhysicalPlan candidates, EvaluationContext context) {
    if (returnsAllScannedRows(candidates)) {
      return context.with(SLOT, this);
    }
    return context.runtimeValues().get(SLOT) == null ? context : context.with(SLOT, null);
  }

  /// Returns whether a plan is a scan whose rows are at most reordered.
  private static boolean returnsAllScannedRows(PhysicalPlan plan) {
    return switch (plan.operator()) {
      case PhysicalOperator.Scan _ -> true;
      case PhysicalOperator.Rearrange rearrange -> returnsAllScannedRows(rearrange.input());
      case PhysicalOperator.Sort sort -> returnsAllScannedRows(sort.input());
      case PhysicalOperator.Project project ->
          project.predicates().isEmpty()
              && project.expressions().stream().noneMatch(LockDemand::mayHaveEffects)
              && returnsAllScannedRows(project.input());
      default -> false;
    };
  }

  private static boolean mayHaveEffects(BoundExpression value) {
    return !DeterminismAnalyzer.isDeterministic(value)
        || BoundTrees.has(value, BoundExpression.Subquery.class)
        || !UserCalls.in(List.of(value)).isEmpty();
  }

  /// Returns the next rows of a source, which the caller locks at once.
  @Nullable Batch next(BatchSource candidates) {
    locking = true;
    try {
      return candidates.next();
    } finally {
      locking = false;
    }
  }
}
