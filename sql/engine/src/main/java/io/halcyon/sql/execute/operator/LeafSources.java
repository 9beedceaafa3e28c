package io.halcyon.sql.execute.operator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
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
  /// @param always whether that holds for any row
  public static BatchSource values(
      BoundQuery.Rows rows, boolean rowByRow, boolean always, EvaluationContext context) {
    VolatileCalls calls = VolatileCalls.in(rows);
    if (!always && (calls.isEmpty() || !(rowByRow || calls.mayInteract()))) {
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
    Iterator<@Nullable Object[]> all =
        new FunctionRows(scan, context)
            .open((call, operand) ->
                CompiledExpression.value(
                    FunctionRows.operands(scan.calls().get(call)).get(operand), context));
    return new BatchSource() {
      private Iterator<@Nullable Object[]> rows = all;

      @Override
      public @Nullable Batch next() {
        List<@Nullable Object[]> some = new ArrayList<>();
        while (some.size() < Batch.ROWS && rows.hasNext()) {
          some.add(rows.next());
        }
        return some.isEmpty() ? null : Batches.of(some, scan.columns());
      }

      @Override
      public void close() {
        rows = Collections.emptyIterator();
      }
    };
  }
}
