package io.halcyon.sql.evaluate;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.SqlArray;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds values in arrays by their hashes. One array is mostly asked for all rows, so the last is
/// remembered. Any thread may ask.
final class Members {
  /// From so many elements on it is worth it, as for PostgreSQL.
  private static final int ELEMENTS_MIN = 9;

  private final List<SqlType> type;
  private @Nullable Known known;

  /// @param hasNull whether an element is NULL
  private record Known(@Nullable Object[] elements, Set<GroupKey> values, boolean hasNull) {}

  Members(SqlType type) {
    this.type = List.of(type);
  }

  static boolean worthwhile(SqlArray array) {
    return array.size() >= ELEMENTS_MIN;
  }

  /// Returns whether a value equals an element; null if that is unknown.
  @SuppressWarnings("ReferenceEquality") // The same array, not one that looks alike.
  @Nullable Boolean has(SqlArray array, Object value) {
    Known now = known;
    if (now == null || now.elements() != array.elements()) {
      now = known(array);
      known = now;
    }
    return now.values().contains(key(value)) ? (Boolean) true : now.hasNull() ? null : false;
  }

  private Known known(SqlArray array) {
    Set<GroupKey> values = new HashSet<>();
    boolean hasNull = false;
    for (Object element : array.elements()) {
      if (element == null) {
        hasNull = true;
      } else {
        values.add(key(element));
      }
    }
    return new Known(array.elements(), values, hasNull);
  }

  private GroupKey key(Object value) {
    return GroupKey.of(type, new @Nullable Object[] {value});
  }
}
