package io.halcyon.sql.execute.operator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Corrects the order of a scan along {@linkplain LossyKeys lossy keys}, which reads no row later
/// than it is due. Rows pass until one may be early; the rest is sorted. Owned by one thread.
public final class LossyOrder implements BatchSource {
  private final List<SortKey> keys;
  private final UnaryOperator<BatchSource> sort;
  private BatchSource rows;
  private boolean sorting;

  public LossyOrder(BatchSource rows, List<SortKey> keys, UnaryOperator<BatchSource> sort) {
    this.rows = rows;
    this.keys = Lists.filter(keys, key -> LossyKeys.isLossy(key.expression().type()));
    this.sort = sort;
  }

  /// Returns a predicate on a sort key that at least `count` rows of a source satisfy, and all rows
  /// that precede those; null if none is found.
  public static @Nullable BoundExpression bound(BatchSource rows, SortKey key, int count) {
    Comparator<@Nullable Object> order = RowOrder.values(key);
    Object last = null;
    for (int found = 0; found < count; ) {
      Batch batch = rows.next();
      if (batch == null) {
        return null;
      }
      for (int row = 0; row < batch.size() && found < count; row++, found++) {
        Object value = column(batch, key).get(row);
        if (value == null) {
          return null;
        }
        last = last == null || order.compare(value, last) > 0 ? value : last;
      }
    }
    BoundExpression subject =
        key.expression().type().equals(Types.VARCHAR)
            ? new BoundExpression.Relabel(
                key.expression().at(),
                Types.TEXT.collated(key.expression().type().collation()),
                -1,
                key.expression())
            : key.expression();
    List<BoundExpression> found = new ArrayList<>();
    Comparisons.compare(
        subject,
        key.descending() ? ">=" : "<=",
        new BoundExpression.Constant(subject.at(), subject.type().declaredAs(null), -1, last),
        found);
    return found.isEmpty() ? null : found.getFirst();
  }

  private static Vector column(Batch batch, SortKey key) {
    return batch.columns().get(Comparisons.columnIndex(key.expression()));
  }

  @Override
  public @Nullable Batch next() {
    Batch batch = rows.next();
    if (batch == null || sorting || !Lists.any(keys, key -> mayBeEarly(batch, key))) {
      return batch;
    }
    sorting = true;
    rows = sort.apply(BatchSources.concat(List.of(batch), rows));
    return rows.next();
  }

  private static boolean mayBeEarly(Batch batch, SortKey key) {
    Vector values = column(batch, key);
    return IntStream.range(0, batch.size())
        .anyMatch(row -> LossyKeys.loses(key.expression().type(), values.get(row)));
  }

  @Override
  public void close() {
    rows.close();
  }
}
