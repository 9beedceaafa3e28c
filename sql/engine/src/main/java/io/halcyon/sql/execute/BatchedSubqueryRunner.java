package io.halcyon.sql.execute;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Runs a {@link BatchedSubquery} until a batch fails on a value or does not fit in memory. From
/// then on the subquery runs once for each row, because the failing value may not be needed. Serves
/// one statement.

final class BatchedSubqueryRunner {
  /// The memory overhead of a result row, excluding its values.
  static final int ENTRY_BYTES = 96;

  private final OperatorMemory memory;
  private @Nullable Strategy strategy;

  /// One strategy for evaluating the subquery for a batch of outer rows.
  interface Strategy {
    /// Returns whether a batch is large enough for this strategy.
    default boolean isSuitable(Batch outer) {
      return true;
    }

    /// Returns a function from an outer row's position to its result rows; null if the results do
    /// not fit in memory.
    @Nullable IntFunction<List<@Nullable Object[]>> rows(Batch outer, EvaluationContext context);
  }

  /// @param outerRows the estimated number of outer rows; 0 if it is small or unknown
  BatchedSubqueryRunner(Executor executor, BatchedSubquery plan, double outerRows) {
    this.memory = executor.spillableMemory();
    this.strategy =
        switch (plan) {
          case BatchedSubquery.ByKeys keyed ->
              new KeyedSubqueryRunner(executor, keyed, outerRows, memory);
          case BatchedSubquery.ByJoin joined -> new JoinedSubqueryRunner(executor, joined, memory);
        };
  }

  /// Returns a function from an outer row's position to its result rows; null if the subquery has
  /// to run for each row.
  @Nullable IntFunction<List<@Nullable Object[]>> rows(Batch outer, EvaluationContext context) {
    if (strategy == null || !strategy.isSuitable(outer)) {
      return null;
    }
    try {
      IntFunction<List<@Nullable Object[]>> rows = strategy.rows(outer, context);
      if (rows != null) {
        return rows;
      }
    } catch (SqlError e) {
      if (!e.isOfValue()) {
        throw e;
      }
    }
    strategy = null;
    memory.release();
    return null;
  }
}
