package io.halcyon.sql.pgoutput;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A stored expression over the columns of a table, evaluated for one row at a time. Not
/// thread-safe.
final class RowExpression {
  /// A row filter first runs here, and may compute values of any size.
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

  private final EvaluationContext context;
  private final List<ColumnDescriptor> columns;
  private final CompiledExpression compiled;
  private long allocatedBytes;

  /// @param within is given a context that can call no user-defined function
  RowExpression(
      BoundExpression expression, TableDescriptor table, UnaryOperator<EvaluationContext> within) {
    this.context =
        within.apply(
            new EvaluationContext(
                SessionContext.FOR_TEXTS,
                List.of(),
                (_, _, _) -> {
                  throw new IllegalStateException("a stored expression has no subqueries");
                },
                List.of(),
                this::onAllocated));
    this.columns = table.columns();
    this.compiled = CompiledExpression.of(expression, columns.size());
  }

  @Nullable Object evaluate(@Nullable Object[] row) {
    return compiled.evaluate(begin(row), context).get(0);
  }

  private Batch begin(@Nullable Object[] row) {
    List<Vector> values = new ArrayList<>(row.length);
    for (int i = 0; i < row.length; i++) {
      values.add(Vector.repeat(columns.get(i).sqlType().physicalType(), row[i], 1));
    }
    allocatedBytes = 0;
    return new Batch(1, values);
  }

  private void onAllocated(long bytes) {
    allocatedBytes += bytes;
    if (allocatedBytes > BYTES_MAX) {
      throw new SqlError(
          SqlState.OUT_OF_MEMORY,
          "a row filter or index expression of a published table needs too much memory");
    }
  }

  boolean isTrue(@Nullable Object[] row) {
    return Boolean.TRUE.equals(compiled.test(begin(row), context).get(0));
  }
}
