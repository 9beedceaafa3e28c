package io.halcyon.sql.kernel;

import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A set of rows for `IN` with SQL's three-valued equality: a NULL field might equal any value.
/// Immutable once constructed.
final class RowSet {
  private final SqlArray source;
  private final TreeSet<Row> whole = new TreeSet<>(Order::rows);
  private final List<Row> partial = new ArrayList<>();

  RowSet(SqlArray source) {
    this.source = source;
    for (@Nullable Object element : source.elements()) {
      if (element instanceof Row row) {
        if (hasNull(row)) {
          partial.add(row);
        } else {
          whole.add(row);
        }
      }
    }
  }

  /// Returns a membership function that caches the set of its last array, because a subquery's
  /// result is usually the same for many rows.
  @SuppressWarnings("ReferenceEquality") // equal arrays are rare, and comparing them is expensive
  static RowFunction membership() {
    RowSet[] last = new RowSet[1];
    return (arguments, _) -> {
      SqlArray rows = (SqlArray) arguments[1];
      RowSet known = last[0];
      if (rows == null || !(arguments[0] instanceof Row row)) {
        return null;
      }
      if (known == null || known.source != rows) {
        known = new RowSet(rows);
        last[0] = known;
      }
      return known.contains(row);
    };
  }

  /// Returns whether the set contains a row; null if that is unknown.
  @Nullable Boolean contains(Row row) {
    boolean complete = !hasNull(row);
    if (complete && whole.contains(row)) {
      return true;
    }
    boolean maybe =
        partial.stream().anyMatch(other -> mayEqual(row, other))
            || (!complete && whole.stream().anyMatch(other -> mayEqual(row, other)));
    return maybe ? null : (Boolean) false;
  }

  private static boolean hasNull(Row row) {
    for (@Nullable Object value : row.values()) {
      if (value == null) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayEqual(Row left, Row right) {
    for (int i = 0; i < left.values().length; i++) {
      @Nullable Object a = left.values()[i];
      @Nullable Object b = right.values()[i];
      if (a != null && b != null && Order.of(left.types().get(i)).compare(a, b) != 0) {
        return false;
      }
    }
    return true;
  }
}
