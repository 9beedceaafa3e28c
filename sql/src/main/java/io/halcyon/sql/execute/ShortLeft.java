package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Joins.Side;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The left of a join by {@link Partners}, which is expected to be short. If it is, the right is
/// asked only for what lies around its rows, for which there may be an index. Owned by one thread.
final class ShortLeft implements BatchSource {
  /// What is read ahead is in no budget.
  private static final long BYTES_MAX = 1 << 20;

  private final BatchSource left;
  private final List<OutputColumn> columns;
  private final Partners partners;
  private @Nullable BatchSource again;
  // All rows of the left; null if they are many. For a plan there are none.
  private @Nullable Batch few;

  ShortLeft(BatchSource left, List<OutputColumn> columns, Partners partners) {
    this.partners = partners;
    this.left = left;
    this.columns = columns;
    this.few = Batches.nulls(columns, 0);
  }

  @Override
  public @Nullable Batch next() {
    BatchSource rows = again == null ? lookAhead() : again;
    again = rows;
    return rows.next();
  }

  private BatchSource lookAhead() {
    List<Batch> first = new ArrayList<>();
    long bytes = 0;
    for (int rows = 0; rows <= Batch.ROWS && bytes <= BYTES_MAX; rows += first.getLast().size()) {
      Batch batch = left.next();
      if (batch == null) {
        few = first.isEmpty() ? few : Batches.concat(first, columns);
        return Sources.of(first);
      }
      first.add(batch);
      bytes += Footprint.of(batch);
    }
    few = null;
    return Sources.concat(first, left);
  }

  /// Returns the right as far as it is needed, once rows of the left have been asked for.
  Side narrowed(Side right, EvaluationContext context) {
    if (few == null) {
      return right;
    }
    List<BoundExpression> conditions = new ArrayList<>(right.conditions());
    conditions.addAll(partners.around(few, context));
    return new Side(right.query(), conditions, right.needed());
  }

  @Override
  public void close() {
    left.close();
  }
}
