package io.halcyon.sql.value;

import org.jspecify.annotations.Nullable;

/// A boundary between the values of an ordered type, where a {@link Range} begins or ends: `[1` and
/// `1)` are both just below 1. Immutable.
///
/// @param value null for below or above all values
/// @param above whether the cut is just above `value` instead of just below
public record Cut(@Nullable Object value, boolean above) implements Comparable<Cut> {

  public static final Cut BELOW_ALL = new Cut(null, false);
  public static final Cut ABOVE_ALL = new Cut(null, true);

  /// Returns a lower bound; a null value means unbounded.
  public static Cut lower(@Nullable Object value, boolean inclusive) {
    return value == null ? BELOW_ALL : new Cut(value, !inclusive);
  }

  /// Returns an upper bound; a null value means unbounded.
  public static Cut upper(@Nullable Object value, boolean inclusive) {
    return value == null ? ABOVE_ALL : new Cut(value, inclusive);
  }

  public boolean isBelow(Cut other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(Cut other) {
    if (value == null || other.value == null) {
      return Integer.compare(region(), other.region());
    }
    int byValue = compare(value, other.value);
    return byValue != 0 ? byValue : Boolean.compare(above, other.above);
  }

  /// Returns -1 if it is below all values, 1 if above, else 0.
  public int region() {
    return value != null ? 0 : above ? 1 : -1;
  }

  /// Compares the values of two bounds.
  @SuppressWarnings("unchecked") // both have the same range subtype
  public static int compare(Object left, Object right) {
    return ((Comparable<Object>) left).compareTo(right);
  }
}
