package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Joins each row of the left with the rows of a query that looks at it. Owned by one thread.
final class LateralJoin implements BatchSource {
  private final BatchSource left;
  private final Function<Batch, IntFunction<BatchSource>> right;
  private final List<OutputColumn> rightColumns;
  private final @Nullable CompiledExpression condition;
  private final boolean keepsLeft;
  private final EvaluationContext context;
  private @Nullable Batch rows;
  private IntFunction<BatchSource> ofRows = _ -> BatchSource.of(Batch.SINGLE_ROW);
  private int at;

  // Of the row at which it is; null until they are asked for.
  private @Nullable BatchSource partners;
  private boolean found;

  /// @param right returns what opens the query for the rows of a batch, by their numbers
  /// @param condition over both; null for none
  /// @param keepsLeft whether rows without a partner are kept
  LateralJoin(
      BatchSource left,
      Function<Batch, IntFunction<BatchSource>> right,
      List<OutputColumn> rightColumns,
      @Nullable CompiledExpression condition,
      boolean keepsLeft,
      EvaluationContext context) {
    this.left = left;
    this.right = right;
    this.rightColumns = rightColumns;
    this.condition = condition;
    this.keepsLeft = keepsLeft;
    this.context = context;
  }

  @Override
  public @Nullable Batch next() {
    while (true) {
      Batch now = rows;
      if (now == null || at == now.size()) {
        Batch next = left.next();
        rows = next;
        at = 0;
        if (next == null) {
          return null;
        }
        ofRows = right.apply(next);
        continue;
      }
      Batch joined = joined(now);
      if (joined != null && joined.size() > 0) {
        return joined;
      }
    }
  }

  /// Returns more of what the row under way is joined to; after the last of it goes on to the next.
  private @Nullable Batch joined(Batch lefts) {
    BatchSource source = partners;
    if (source == null) {
      source = ofRows.apply(at);
      partners = source;
      found = false;
    }
    Batch batch = source.next();
    if (batch == null) {
      source.close();
      partners = null;
      int[] row = {at++};
      return keepsLeft && !found
          ? Batches.beside(lefts.select(row, 1), Batches.nulls(rightColumns, 1))
          : null;
    }
    Batch both = Batches.beside(lefts.select(repeated(at, batch.size()), batch.size()), batch);
    if (condition != null) {
      both = condition.filter(both, context);
    }
    found |= both.size() > 0;
    return both;
  }

  private static int[] repeated(int row, int count) {
    int[] rows = new int[count];
    java.util.Arrays.fill(rows, row);
    return rows;
  }

  @Override
  public void close() {
    left.close();
    if (partners != null) {
      partners.close();
    }
  }
}
