package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.plan.physical.PhysicalOperator;
import io.halcyon.sql.plan.physical.PhysicalPlan;
import io.halcyon.sql.value.BatchSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens the operators that lock rows, and lets a cursor control the one below its result. Serves
/// one statement.
public final class LockRows {
  private final Executor executor;
  // The step that is opened next on the way down from the statement's result, as long as nothing
  // above it reads tables.
  private @Nullable PhysicalPlan belowResult;
  private @Nullable BoundQuery result;
  private @Nullable LockingSource ofResult;

  LockRows(Executor executor) {
    this.executor = executor;
  }

  /// Says which query's rows the client gets; before that is opened.
  public void result(BoundQuery query) {
    result = query;
  }

  /// The client wants so many rows of the result for now: a cursor locks no more.
  public void demand(long rows) {
    if (ofResult != null) {
      ofResult.demand(rows);
    }
  }

  /// Reads all that the result needs of tables, and leaves its rows to be locked when they are
  /// fetched.
  ///
  /// @return false if that cannot be done; nothing has happened then
  public boolean detach() {
    if (ofResult != null) {
      ofResult.detach();
    }
    return ofResult != null;
  }

  /// Notes the plan of a query that is about to be opened.
  @SuppressWarnings("ReferenceEquality") // queries may look alike
  void planned(BoundQuery query, PhysicalPlan plan) {
    if (query == result) {
      belowResult = plan;
    }
  }

  /// Notes that a limit or a select list is about to open its input.
  @SuppressWarnings("ReferenceEquality") // plans may look alike
  void descend(PhysicalPlan plan, List<BoundExpression> evaluated, PhysicalPlan input) {
    if (plan == belowResult
        && !(input.operator() instanceof PhysicalOperator.Scan)
        && !readsTables(evaluated)) {
      belowResult = input;
    }
  }

  @SuppressWarnings("ReferenceEquality") // plans may look alike
  BatchSource open(PhysicalPlan plan, PhysicalOperator.Lock lock, EvaluationContext context) {
    LockingSource rows =
        new LockingSource(
            executor,
            lock.locks(),
            executor.open(lock.input(), context),
            plan.columns(),
            lock.needed(),
            lock.rowsWanted(),
            context);
    ofResult = plan == belowResult ? rows : ofResult;
    return rows;
  }

  private static boolean readsTables(List<BoundExpression> expressions) {
    return Lists.any(expressions, each -> BoundTrees.has(each, BoundExpression.Subquery.class))
        || !UserCalls.in(expressions).isEmpty();
  }
}
