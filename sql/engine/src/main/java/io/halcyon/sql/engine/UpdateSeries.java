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

/// Runs of an `UPDATE` or `DELETE`, as drivers send a batch. Their rows are fetched together; then
/// each runs as usual (docs/internals/sql-execution.md#batches). Stateless.
final class UpdateSeries {
  private UpdateSeries() {}

  /// Returns the change that a statement is, if its rows may be locked early; else null. A function
  /// could wait for an advisory lock meanwhile.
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

  /// @param change has just been run in this transaction
  /// @param parameters of each run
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
