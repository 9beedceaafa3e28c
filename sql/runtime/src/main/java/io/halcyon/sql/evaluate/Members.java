package io.halcyon.sql.evaluate;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds values in arrays by their hashes. One array is mostly asked for all rows, so the last is
/// remembered. Any thread may ask.
final class Members {
  /// From so many elements on it is worth it, as for PostgreSQL.
  private static final int ELEMENTS_MIN = 9;

  private final List<SqlType> type;
  private @Nullable Known known;

  /// @param hasNull whether an element is NULL
  private record Known(@Nullable Object[] elements, KeyHashTable values, boolean hasNull) {}

  Members(SqlType type) {
    this.type = List.of(type);
  }

  static boolean worthwhile(SqlArray array) {
    return array.size() >= ELEMENTS_MIN;
  }

  /// Returns whether a value equals an element; null if that is unknown.
  @Nullable Boolean has(SqlArray array, Object value) {
    Known now = known(array);
    return now.values().find(key(value)) != KeyHashTable.NONE
        ? (Boolean) true
        : now.hasNull() ? null : false;
  }

  /// Returns for a whole column whether each value is an element, or is none; null unless the
  /// values are integers and no element is NULL.
  @Nullable Vector hasEach(SqlArray array, Vector values, boolean negated) {
    Known now = known(array);
    int[] found = now.hasNull() ? null : now.values().findIntegers(List.of(values), values.size());
    if (found == null) {
      return null;
    }
    boolean[] results = new boolean[found.length];
    for (int row = 0; row < found.length; row++) {
      results[row] = (found[row] != KeyHashTable.NONE) != negated;
    }
    return new BooleanVector(results, results.length, values.nulls());
  }

  @SuppressWarnings("ReferenceEquality") // The same array, not one that looks alike.
  private Known known(SqlArray array) {
    Known now = known;
    if (now == null || now.elements() != array.elements()) {
      now = index(array);
      known = now;
    }
    return now;
  }

  private Known index(SqlArray array) {
    KeyHashTable values = new KeyHashTable();
    boolean hasNull = false;
    for (Object element : array.elements()) {
      if (element == null) {
        hasNull = true;
      } else if (values.find(key(element)) == KeyHashTable.NONE) {
        values.add(key(element));
      }
    }
    return new Known(array.elements(), values, hasNull);
  }

  private GroupKey key(Object value) {
    return GroupKey.of(type, new @Nullable Object[] {value});
  }
}
