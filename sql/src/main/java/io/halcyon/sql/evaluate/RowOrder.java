package io.halcyon.sql.evaluate;

import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.SortKey;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Orders rows by keys.
public final class RowOrder {
  private RowOrder() {}

  /// Returns the order of a batch's rows by keys that are columns of it.
  public static Comparator<Integer> of(Batch rows, List<SortKey> keys) {
    Comparator<Integer> order = (_, _) -> 0;
    for (SortKey key : keys) {
      int index = ((BoundExpression.Column) key.expression()).index();
      Vector column = rows.columns().get(index);
      Comparator<@Nullable Object> values = values(key);
      order =
          order.thenComparing((left, right) -> values.compare(column.get(left), column.get(right)));
    }
    return order;
  }

  /// Returns the first rows in the order of keys that are columns; equal rows keep their order.
  public static Batch first(Batch rows, List<SortKey> keys, int count) {
    Integer[] order = new Integer[rows.size()];
    Arrays.setAll(order, row -> row);
    Arrays.sort(order, of(rows, keys));
    int[] indices = new int[Math.min(count, order.length)];
    Arrays.setAll(indices, i -> order[i]);
    return rows.select(indices, indices.length);
  }

  /// Returns the order of a key's values, NULL included.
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
