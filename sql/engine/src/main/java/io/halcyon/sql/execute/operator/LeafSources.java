package io.halcyon.sql.execute.operator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.kernel.CallTypes;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The leaf operators that read no table: `VALUES` and set-returning functions. Stateless.
public final class LeafSources {
  private LeafSources() {}

  /// @param rowByRow whether a row with volatile calls is evaluated only when it is requested
  public static BatchSource values(
      BoundQuery.Rows rows, boolean rowByRow, EvaluationContext context) {
    VolatileCalls calls = VolatileCalls.in(rows);
    if (calls.isEmpty() || !(rowByRow || calls.mayInteract())) {
      return BatchSource.lazily(() -> values(rows, context));
    }
    BatchSource each =
        BatchSources.chain(
            Lists.map(
                rows.rows(),
                row ->
                    BatchSource.lazily(
                        () -> values(new BoundQuery.Rows(rows.columns(), List.of(row)), context))));
    return rowByRow ? each : BatchSources.coalesced(each, rows.columns());
  }

  private static Batch values(BoundQuery.Rows rows, EvaluationContext context) {
    List<Vector> columns = new ArrayList<>();
    for (int column = 0; column < rows.columns().size(); column++) {
      columns.add(column(rows, column, context));
    }
    return new Batch(rows.rows().size(), columns);
  }

  @SuppressWarnings("ReferenceEquality") // Equal constants may be written differently.
  private static Vector column(BoundQuery.Rows rows, int column, EvaluationContext context) {
    int size = rows.rows().size();
    // The same expression in every row, such as `DEFAULT`, is evaluated as one batch, so a sequence
    // allocates all its values at once.
    if (size > 1
        && rows.rows().stream()
            .allMatch(row -> row.get(column) == rows.rows().getFirst().get(column))) {
      return CompiledExpression.folded(rows.rows().getFirst().get(column), 0, context)
          .evaluate(new Batch(size, List.of()), context);
    }
    VectorBuilder builder =
        new VectorBuilder(rows.columns().get(column).type().physicalType(), size);
    for (List<BoundExpression> row : rows.rows()) {
      builder.add(CompiledExpression.value(row.get(column), context));
    }
    return builder.build();
  }

  /// Returns the rows of several functions side by side, computed lazily.
  public static BatchSource functions(BoundQuery.FunctionScan scan, EvaluationContext context) {
    List<Iterator<@Nullable Object[]>> sets = new ArrayList<>();
    for (BoundExpression call : scan.calls()) {
      sets.add(set(call, context));
    }
    int width = scan.columns().size();
    return new BatchSource() {
      private long rows;

      @Override
      public @Nullable Batch next() {
        List<@Nullable Object[]> joined = new ArrayList<>();
        while (joined.size() < Batch.ROWS && sets.stream().anyMatch(Iterator::hasNext)) {
          joined.add(row());
        }
        return joined.isEmpty() ? null : Batches.of(joined, scan.columns());
      }

      private @Nullable Object[] row() {
        @Nullable Object[] values = new @Nullable Object[width];
        int at = 0;
        for (int i = 0; i < sets.size(); i++) {
          int size = setWidth(scan.calls().get(i));
          if (sets.get(i).hasNext()) {
            System.arraycopy(sets.get(i).next(), 0, values, at, size);
          }
          at += size;
        }
        rows++;
        if (scan.ordinality()) {
          values[width - 1] = rows;
        }
        return values;
      }

      @Override
      public void close() {
        sets.clear();
      }
    };
  }

  private static int setWidth(BoundExpression call) {
    return Math.max(1, call.type().fields().size());
  }

  private static Iterator<@Nullable Object[]> set(
      BoundExpression expression, EvaluationContext context) {
    BoundExpression called =
        expression instanceof BoundExpression.Relabel whole ? whole.operand() : expression;
    if (!(called instanceof BoundExpression.Call call) || !call.function().returnsSet()) {
      return List.<@Nullable Object[]>of(
              expand(expression, CompiledExpression.value(expression, context)))
          .iterator();
    }
    @Nullable Object[] arguments = new @Nullable Object[call.arguments().size()];
    boolean anyNull = false;
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = CompiledExpression.value(call.arguments().get(i), context);
      anyNull |= arguments[i] == null;
    }
    if (anyNull && call.function().strict()) {
      return Collections.emptyIterator();
    }
    Iterator<? extends @Nullable Object> rows =
        Kernels.rows(
                call.function(),
                new CallTypes(
                    Lists.map(call.arguments(), BoundExpression::type), call.type(), false))
            .apply(arguments, context.session())
            .iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return rows.hasNext();
      }

      @Override
      public @Nullable Object[] next() {
        Object value = rows.next();
        return expression.type().fields().isEmpty() && value instanceof Object[] fields
            ? new Object[] {Row.of(call.type(), fields)}
            : expand(expression, value);
      }
    };
  }

  /// Expands the result of a call into columns.
  private static @Nullable Object[] expand(BoundExpression call, @Nullable Object value) {
    int fields = call.type().fields().size();
    if (fields == 0) {
      return new @Nullable Object[] {value};
    }
    return switch (value) {
      case null -> new @Nullable Object[fields];
      case Row row -> call.type().isComposite() ? row.values() : row.valuesAs(call.type());
      default -> (@Nullable Object[]) value;
    };
  }
}
