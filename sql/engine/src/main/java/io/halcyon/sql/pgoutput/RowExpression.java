package io.halcyon.sql.pgoutput;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A stored expression over the columns of a table, evaluated for one row at a time. It calls no
/// user-defined function.
final class RowExpression {
  private static final EvaluationContext CONTEXT =
      new EvaluationContext(
          SessionContext.FOR_TEXTS,
          List.of(),
          (_, _, _) -> {
            throw new IllegalStateException("a stored expression has no subqueries");
          },
          List.of(),
          ExpressionMemory.UNLIMITED);

  private final List<ColumnDescriptor> columns;
  private final CompiledExpression compiled;

  RowExpression(BoundExpression expression, TableDescriptor table) {
    this.columns = table.columns();
    this.compiled = CompiledExpression.of(expression, columns.size());
  }

  @Nullable Object evaluate(@Nullable Object[] row) {
    List<Vector> values = new ArrayList<>(row.length);
    for (int i = 0; i < row.length; i++) {
      values.add(Vector.repeat(columns.get(i).sqlType().physicalType(), row[i], 1));
    }
    return compiled.evaluate(new Batch(1, values), CONTEXT).get(0);
  }

  boolean isTrue(@Nullable Object[] row) {
    return Boolean.TRUE.equals(evaluate(row));
  }
}
