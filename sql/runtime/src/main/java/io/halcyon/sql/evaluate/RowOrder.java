package io.halcyon.sql.evaluate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Vector;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Orders rows by keys.
public final class RowOrder {
  private RowOrder() {}

  /// Returns the column index of a key that is a column reference.
  public static int column(SortKey key) {
    return ((BoundExpression.Column) key.expression()).index();
  }

  /// Returns the first `count` rows by keys that are column references. The sort is stable.
  public static Batch first(Batch rows, List<SortKey> keys, int count) {
    List<Vector> values = Lists.map(keys, key -> rows.columns().get(column(key)));
    return rows.select(RowSort.of(values, keys, rows.size()), Math.min(count, rows.size()));
  }

  /// Returns a comparator for rows that have one value per key.
  public static Comparator<@Nullable Object[]> rows(List<SortKey> keys) {
    List<Comparator<@Nullable Object>> orders = Lists.map(keys, RowOrder::values);
    return (left, right) -> {
      int compared = 0;
      for (int i = 0; compared == 0 && i < orders.size(); i++) {
        compared = orders.get(i).compare(left[i], right[i]);
      }
      return compared;
    };
  }

  /// Returns a comparator for a key's values, including NULL.
  public static Comparator<@Nullable Object> values(SortKey key) {
    Comparator<Object> order = Order.of(key.expression().type());
    return (left, right) -> {
      if (left == null || right == null) {
        int compared = left == right ? 0 : left == null ? 1 : -1;
        return key.nullsFirst() ? -compared : compared;
      }
      int compared = order.compare(left, right);
      return key.descending() ? -compared : compared;
    };
  }
}
