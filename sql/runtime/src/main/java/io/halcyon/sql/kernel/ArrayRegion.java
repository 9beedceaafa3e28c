package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.SqlArray;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The target elements of an array assignment: section 8.15.4 of PostgreSQL's manual.
///
/// @param array a copy of the array that is large enough to contain the region
/// @param first the subscripts of the region's first element
/// @param lengths of the region in each dimension
record ArrayRegion(SqlArray array, int[] first, long[] lengths) {
  /// The bounds in one dimension; null means the array's own bound.
  record Span(@Nullable Integer lower, @Nullable Integer upper) {}

  /// An empty array takes the shape of the region. A one-dimensional array is extended with NULLs.
  ///
  /// @param spans of the leading dimensions; the others are included whole
  static ArrayRegion of(SqlArray array, List<Span> spans) {
    boolean empty = array.size() == 0;
    if (empty && Lists.any(spans, span -> span.lower() == null || span.upper() == null)) {
      throw invalid("array slice subscript must provide both boundaries")
          .withDetail(
              "When assigning to a slice of an empty array value, slice boundaries must be fully specified.");
    }
    if (!empty && spans.size() > array.dimensions()) {
      throw wrongDimensions();
    }
    int[] first = new int[empty ? spans.size() : array.dimensions()];
    long[] lengths = new long[first.length];
    for (int i = 0; i < first.length; i++) {
      Span span = i < spans.size() ? spans.get(i) : new Span(null, null);
      first[i] = span.lower() == null ? array.lowerBounds()[i] : span.lower();
      int last = span.upper() == null ? array.upperBound(i) : span.upper();
      lengths[i] = (long) last - first[i] + 1;
      if (!empty && lengths[i] < 1) {
        throw invalid("upper bound cannot be less than lower bound");
      }
      if (array.dimensions() > 1
          && (first[i] < array.lowerBounds()[i] || last > array.upperBound(i))) {
        throw invalid("array subscript out of range");
      }
    }
    return new ArrayRegion(
        empty ? ofNulls(array.elementType(), lengths, first) : copy(array, first[0], lengths[0]),
        first,
        lengths);
  }

  private static SqlArray ofNulls(SqlType element, long[] lengths, int[] lowerBounds) {
    @Nullable Object[] elements = new @Nullable Object[SqlArray.sizeOf(lengths, lowerBounds)];
    return new SqlArray(
        element,
        Arrays.stream(lengths).mapToInt(length -> (int) length).toArray(),
        lowerBounds,
        elements);
  }

  /// Returns a copy whose first dimension is extended to cover a range of subscripts.
  private static SqlArray copy(SqlArray array, int first, long length) {
    int[] lowerBounds = array.lowerBounds().clone();
    long[] lengths = Arrays.stream(array.lengths()).asLongStream().toArray();
    lowerBounds[0] = Math.min(lowerBounds[0], first);
    lengths[0] = Math.max(array.upperBound(0) + 1L, first + length) - lowerBounds[0];
    SqlArray copy = ofNulls(array.elementType(), lengths, lowerBounds);
    System.arraycopy(
        array.elements(),
        0,
        copy.elements(),
        array.lowerBounds()[0] - lowerBounds[0],
        array.size());
    return copy;
  }

  /// Fills the region with the leading `values` in row-major order, and returns the array.
  SqlArray filled(@Nullable Object[] values) {
    long count = Arrays.stream(lengths).reduce(1, (a, b) -> a * b);
    if (values.length < count) {
      throw invalid("source array too small");
    }
    for (int index = 0; index < count; index++) {
      array.elements()[offset(index)] = values[index];
    }
    return array;
  }

  /// Returns the offset in the array of an element of the region.
  private int offset(int index) {
    long rest = index;
    int offset = 0;
    int stride = 1;
    for (int i = lengths.length - 1; i >= 0; i--) {
      offset += stride * (first[i] - array.lowerBounds()[i] + (int) (rest % lengths[i]));
      rest /= lengths[i];
      stride *= array.lengths()[i];
    }
    return offset;
  }

  static SqlError wrongDimensions() {
    return invalid("wrong number of array subscripts");
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, message);
  }
}
