package io.halcyon.sql.value;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A boundary between the values of an ordered type, where a {@link Range} begins or ends: `[1` and
/// `1)` are both just below 1. Immutable.
///
/// @param value null for below or above all values
/// @param above whether the cut is just above `value` instead of just below
/// @param order null for the natural order of the value, or for the order of the other cut in a
///   comparison
public record Cut(@Nullable Object value, boolean above, @Nullable BoundOrder order)
    implements Comparable<Cut> {

  public static final Cut BELOW_ALL = new Cut(null, false);
  public static final Cut ABOVE_ALL = new Cut(null, true);

  public Cut(@Nullable Object value, boolean above) {
    this(value, above, null);
  }

  /// Returns a lower bound; a null value means unbounded.
  public static Cut lower(@Nullable Object value, boolean inclusive) {
    return value == null ? BELOW_ALL : new Cut(value, !inclusive);
  }

  /// Returns an upper bound; a null value means unbounded.
  public static Cut upper(@Nullable Object value, boolean inclusive) {
    return value == null ? ABOVE_ALL : new Cut(value, inclusive);
  }

  public Cut orderedBy(@Nullable BoundOrder by) {
    return by == null || value == null ? this : new Cut(value, above, by);
  }

  public boolean isBelow(Cut other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(Cut other) {
    if (value == null || other.value == null) {
      return Integer.compare(region(), other.region());
    }
    int byValue = compareValues(other);
    return byValue != 0 ? byValue : Boolean.compare(above, other.above);
  }

  /// Returns -1 if it is below all values, 1 if above, else 0.
  public int region() {
    return value != null ? 0 : above ? 1 : -1;
  }

  /// Compares the values of two cuts that have them.
  @SuppressWarnings("unchecked") // both have the same range subtype
  public int compareValues(Cut other) {
    Object left = Objects.requireNonNull(value);
    Object right = Objects.requireNonNull(other.value);
    BoundOrder by = order == null ? other.order : order;
    return by == null ? ((Comparable<Object>) left).compareTo(right) : by.compare(left, right);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Cut cut
        && above == cut.above
        && ((order == null || cut.order == null)
            ? Objects.equals(value, cut.value)
            : compareValues(cut) == 0);
  }

  @Override
  public int hashCode() {
    int ofValue = value == null ? 0 : order == null ? value.hashCode() : order.hash(value);
    return 31 * ofValue + Boolean.hashCode(above);
  }
}
