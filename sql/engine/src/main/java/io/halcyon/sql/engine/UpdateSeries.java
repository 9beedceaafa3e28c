package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.plan.optimizer.PlanCache;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prefetches the rows of a driver's batch of `UPDATE` or `DELETE` executions together. Each
/// execution then runs as usual (docs/internals/sql-execution.md#batches). Stateless.
final class UpdateSeries {
  private UpdateSeries() {}

  /// Returns the statement's DML operation if its rows may be locked early; otherwise null. They
  /// may not if it calls a function, which could wait for an advisory lock meanwhile.
  static @Nullable BoundChange changeOf(PreparedStatement statement) {
    if (!(statement.meaning() instanceof PreparedStatement.OfChange(BoundChange change, var beside))
        || !(change instanceof BoundChange.Update || change instanceof BoundChange.Delete)) {
      return null;
    }
    boolean plain =
        beside.isEmpty()
            && !change.target().isView()
            && !change.target().relation().partitioned()
            && statement.catalog().table((int) change.target().relation().id()).triggers().isEmpty()
            && VolatileCalls.in(change.source()).and(change.computed()).areIndependent();
    return plain ? change : null;
  }

  /// @param change an operation that has just run in this transaction
  /// @param parameters the parameter values of each execution
  static void prefetch(
      BoundChange change,
      List<@Nullable Object[]> parameters,
      EngineTransaction now,
      SessionContext context,
      MemoryBudget budget) {
    Executor executor = now.executor(now.tables(), budget, new PlanCache(null), null);
    now.changes()
        .prefetches()
        .ofBatch(
            change,
            now.layout(change.target().relation().id()),
            Lists.map(parameters, values -> executor.context(context, Arrays.asList(values))));
  }
}
