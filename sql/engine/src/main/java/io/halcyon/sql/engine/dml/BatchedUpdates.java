package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.plan.optimizer.PlanCache;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prefetches the rows of a driver's batch of `UPDATE` or `DELETE` executions together. Each
/// execution then runs as usual (docs/internals/sql-execution.md#batches). Stateless.
public final class BatchedUpdates {
  private BatchedUpdates() {}

  /// Returns the statement's DML operation if its rows may be locked early; otherwise null. They
  /// may not if it calls a function, which could wait for an advisory lock meanwhile.
  public static @Nullable BoundDml changeOf(PreparedStatement statement) {
    if (!(statement.bound() instanceof PreparedStatement.OfDml(BoundDml dml, var modifyingCtes))
        || !(dml instanceof BoundDml.Update || dml instanceof BoundDml.Delete)) {
      return null;
    }
    boolean plain =
        modifyingCtes.isEmpty()
            && !dml.target().isView()
            && !dml.target().relation().partitioned()
            && callsNothing(statement.catalog(), (int) dml.target().relation().id())
            && VolatileCalls.in(dml.source()).and(dml.computed()).areIndependent();
    return plain ? dml : null;
  }

  private static boolean callsNothing(CatalogSnapshot catalog, int id) {
    TableDescriptor table = catalog.table(id);
    return table.triggers().isEmpty() && catalog.routines().ofRowExpressions(table).isEmpty();
  }

  /// @param dml an operation that has just run in this transaction
  /// @param parameters the parameter values of each execution
  public static void prefetch(
      BoundDml dml,
      List<@Nullable Object[]> parameters,
      EngineTransaction transaction,
      SessionContext context,
      MemoryBudget budget) {
    Executor executor =
        transaction.executor(transaction.tables(), budget, new PlanCache(null), null);
    transaction
        .tableModifier()
        .prefetches()
        .prefetchBatch(
            dml,
            transaction.layout(dml.target().relation().id()),
            Lists.map(parameters, values -> executor.context(context, Arrays.asList(values))));
  }
}
