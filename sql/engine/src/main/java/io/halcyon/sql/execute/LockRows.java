package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.plan.logical.LockPlan;
import io.halcyon.sql.plan.logical.SearchValidation;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens the row-locking operators, and lets a cursor control the one directly below its result.
/// Serves one statement.
public final class LockRows {
  private final Executor executor;
  // The next plan node to be opened on the path down from the statement's result, as long as no
  // node above it reads tables.
  private @Nullable PhysicalPlan belowResult;
  private @Nullable BoundQuery result;
  private @Nullable LockingSource resultLocker;
  private @Nullable SkipLockedSearch search;

  LockRows(Executor executor) {
    this.executor = executor;
  }

  /// Sets the query whose rows the client receives. Must be called before that query is opened.
  public void setResultQuery(BoundQuery query) {
    result = query;
  }

  /// See {@link Executor#demand}.
  void demand(long rows) {
    if (resultLocker != null) {
      resultLocker.demand(rows);
    }
  }

  /// Finishes all table reads for the result. Its rows are still locked only when they are fetched.
  ///
  /// @return false if that is not possible; nothing has been read in that case
  public boolean detach() {
    if (resultLocker != null) {
      resultLocker.detach();
    }
    return resultLocker != null;
  }

  /// Records the plan of a query that is about to be opened.
  @SuppressWarnings("ReferenceEquality") // Different queries may be equal.
  void onPlanned(BoundQuery query, PhysicalPlan plan) {
    if (query == result) {
      belowResult = plan;
    }
  }

  /// Records that a limit or a projection is about to open its input.
  @SuppressWarnings("ReferenceEquality") // Different plans may be equal.
  void descend(PhysicalPlan plan, List<BoundExpression> evaluated, PhysicalPlan input) {
    if (plan == belowResult
        && !(input.operator() instanceof PhysicalOperator.Scan)
        && !readsTables(evaluated)) {
      belowResult = input;
    }
  }

  @SuppressWarnings("ReferenceEquality") // Different plans may be equal.
  BatchSource open(PhysicalPlan plan, PhysicalOperator.Lock lock, EvaluationContext outer) {
    EvaluationContext context =
        Lists.any(lock.locks().inputs(), LockPlan.Input::skipsLockedRows)
            ? search().enter(outer, lock.validation() != SearchValidation.DIRECT)
            : outer;
    LockDemand lockDemand = new LockDemand();
    LockingSource rows =
        new LockingSource(
            executor,
            lock.locks(),
            lock.validation() == SearchValidation.RECHECK ? search() : null,
            executor.open(lock.input(), lockDemand.enter(lock.input(), context)),
            lockDemand,
            plan.columns(),
            lock.needed(),
            lock.rowsWanted(),
            context);
    resultLocker = plan == belowResult ? rows : resultLocker;
    return rows;
  }

  private SkipLockedSearch search() {
    if (search == null) {
      search = new SkipLockedSearch(executor.budget());
    }
    return search;
  }

  private static boolean readsTables(List<BoundExpression> expressions) {
    return Lists.any(expressions, each -> BoundTrees.has(each, BoundExpression.Subquery.class))
        || !UserCalls.in(expressions).isEmpty();
  }
}
