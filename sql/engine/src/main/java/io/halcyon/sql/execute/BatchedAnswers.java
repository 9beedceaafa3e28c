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

final class BatchedAnswers {
  /// The memory overhead of a result row, excluding its values.
  static final int ENTRY_BYTES = 96;

  private final OperatorMemory memory;
  private @Nullable Method method;

  /// One strategy for evaluating the subquery for a batch of outer rows.
  interface Method {
    /// Returns whether a batch is large enough for this strategy.
    default boolean suits(Batch outer) {
      return true;
    }

    /// Returns a function from an outer row's position to its result rows; null if the results do
    /// not fit in memory.
    @Nullable IntFunction<List<@Nullable Object[]>> rows(Batch outer, EvaluationContext context);
  }

  BatchedAnswers(Executor executor, BatchedSubquery plan) {
    this.memory = executor.room();
    this.method =
        switch (plan) {
          case BatchedSubquery.ByKeys keyed -> new KeyedAnswers(executor, keyed, memory);
          case BatchedSubquery.ByJoin joined -> new JoinedAnswers(executor, joined, memory);
        };
  }

  /// Returns a function from an outer row's position to its result rows; null if the subquery has
  /// to run for each row.
  @Nullable IntFunction<List<@Nullable Object[]>> rows(Batch outer, EvaluationContext context) {
    if (method == null || !method.suits(outer)) {
      return null;
    }
    try {
      IntFunction<List<@Nullable Object[]>> rows = method.rows(outer, context);
      if (rows != null) {
        return rows;
      }
    } catch (SqlError e) {
      if (!e.isOfValue()) {
        throw e;
      }
    }
    method = null;
    memory.release();
    return null;
  }
}
