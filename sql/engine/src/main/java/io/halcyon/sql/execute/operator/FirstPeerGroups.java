package io.halcyon.sql.execute.operator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Stops a sorted input early, but only between two rows whose keys differ. The rows so far then
/// include the first ones of any order that begins with these keys. Owned by one thread.
public final class FirstPeerGroups implements BatchSource {
  private final BatchSource input;
  private final List<CompiledExpression> keys = new ArrayList<>();
  private final KeyChangeDetector changes;
  private final LongPredicate isEnough;
  private final EvaluationContext context;
  private long returned;

  // The end of the latest batch, from the first row of its last group.
  private @Nullable Batch held;

  /// @param order the order of the input, by expressions over its `width` columns
  /// @param isEnough is given the number of rows that have been returned
  public FirstPeerGroups(
      BatchSource input,
      List<SortKey> order,
      int width,
      LongPredicate isEnough,
      EvaluationContext context) {
    List<SortKey> computed = new ArrayList<>();
    for (SortKey each : order) {
      BoundExpression key = each.expression();
      computed.add(
          new SortKey(
              new BoundExpression.Column(
                  key.at(), key.type(), key.modifier(), 0, keys.size(), "", ""),
              each.descending(),
              each.nullsFirst()));
      keys.add(CompiledExpression.folded(key, width, context));
    }
    this.input = input;
    this.changes = new KeyChangeDetector(computed);
    this.isEnough = isEnough;
    this.context = context;
  }

  @Override
  public @Nullable Batch next() {
    Batch rows = held == null ? upToLastGroup() : null;
    if (rows == null && held != null && !isEnough.test(returned)) {
      rows = held;
      held = null;
    }
    returned += rows == null ? 0 : rows.size();
    return rows;
  }

  /// Reads a batch, and holds back a group that begins in it and may continue.
  ///
  /// @return null at the end, or if all rows are held back
  private @Nullable Batch upToLastGroup() {
    Batch rows = input.next();
    if (rows == null) {
      return null;
    }
    Batch values = new Batch(rows.size(), Lists.map(keys, key -> key.evaluate(rows, context)));
    int last = -1;
    for (int row = 0; row < rows.size(); row++) {
      last = changes.advance(values, row) ? row : last;
    }
    if (last < 0) {
      return rows;
    }
    held = rows.between(last, rows.size());
    return last == 0 ? null : rows.between(0, last);
  }

  @Override
  public void close() {
    input.close();
  }
}
