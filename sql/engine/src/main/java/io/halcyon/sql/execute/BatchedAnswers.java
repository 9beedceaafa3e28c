package io.halcyon.sql.execute;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.plan.physical.BatchedSubquery;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Runs a {@link BatchedSubquery} until a batch fails for a value or has no room in memory. From
/// then on the subquery runs for each row, since the failing value may not be needed. Serves one
/// statement.

final class BatchedAnswers {
  /// What a row of an answer takes besides its values.
  static final int ENTRY_BYTES = 96;

  private final OperatorMemory memory;
  private @Nullable Method method;

  /// One way to answer a batch.
  interface Method {
    /// Returns whether a batch is large enough.
    default boolean suits(Batch outer) {
      return true;
    }

    /// Returns what gives the rows for each outer row; null if they have no room.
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

  /// Returns what gives the rows for each outer row; null if the subquery is to run for each.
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
