package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.Hashes;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A value of an array type, with zero or more dimensions.
///
/// @param lengths of the dimensions; empty for an empty array
/// @param lowerBounds one for each dimension
/// @param elements in row-major order; not copied, and must not be modified
public record SqlArray(
    SqlType elementType, int[] lengths, int[] lowerBounds, @Nullable Object[] elements) {
  public static final int DIMENSIONS_MAX = 6;

  /// PostgreSQL's limit: the number of 8-byte elements that fit a 1 GB allocation.
  public static final int ELEMENTS_MAX = 134_217_727;

  /// Normalizes an empty array to zero dimensions. Drivers send it with a dimension of length 0,
  /// and it may have been stored that way.
  public SqlArray {
    // A collation belongs to an expression, not to its values.
    elementType = elementType.collated(null);
    if (elements.length == 0 && lengths.length > 0) {
      lengths = new int[0];
      lowerBounds = new int[0];
    }
  }

  public static SqlArray empty(SqlType elementType) {
    return new SqlArray(elementType, new int[0], new int[0], new @Nullable Object[0]);
  }

  /// Returns a one-dimensional array with lower bound 1.
  public static SqlArray of(SqlType elementType, @Nullable Object[] elements) {
    if (elements.length == 0) {
      return empty(elementType);
    }
    return new SqlArray(elementType, new int[] {elements.length}, new int[] {1}, elements);
  }

  /// Returns a one-dimensional array with lower bound 1.
  public static SqlArray of(SqlType elementType, List<? extends @Nullable Object> elements) {
    return of(elementType, elements.toArray());
  }

  /// Combines arrays into an array with one more dimension.
  ///
  /// @throws SqlError if their shapes differ, or one is NULL or empty
  public static SqlArray ofArrays(SqlType element, List<? extends @Nullable Object> values) {
    if (values.isEmpty()) {
      return empty(element);
    }
    List<@Nullable Object> elements = new ArrayList<>();
    @Nullable SqlArray first = null;
    for (@Nullable Object value : values) {
      if (!(value instanceof SqlArray array)) {
        throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, "cannot accumulate null arrays");
      }
      if (first == null && array.dimensions() == 0) {
        throw new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, "cannot accumulate empty arrays");
      }
      if (first != null && !first.sameShape(array)) {
        throw new SqlError(
            SqlState.ARRAY_SUBSCRIPT_ERROR, "cannot accumulate arrays of different dimensionality");
      }
      first = first == null ? array : first;
      elements.addAll(array.list());
    }
    SqlArray part = Objects.requireNonNull(first);
    requireDimensions(part.dimensions() + 1);
    return new SqlArray(
        element,
        before(values.size(), part.lengths),
        before(1, part.lowerBounds),
        elements.toArray());
  }

  private static int[] before(int first, int[] others) {
    return IntStream.concat(IntStream.of(first), Arrays.stream(others)).toArray();
  }

  /// @throws SqlError 54000 if `count` exceeds the maximum number of dimensions
  public static void requireDimensions(int count) {
    if (count > DIMENSIONS_MAX) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "number of array dimensions (%d) exceeds the maximum allowed (%d)"
              .formatted(count, DIMENSIONS_MAX));
    }
  }

  /// Returns the element count of an array of a shape.
  ///
  /// @throws SqlError 54000 if the shape exceeds a limit
  public static int sizeOf(long[] lengths, int[] lowerBounds) {
    requireDimensions(lengths.length);
    long count = lengths.length == 0 ? 0 : 1;
    for (long length : lengths) {
      count *= length;
      if (length < 0 || count > ELEMENTS_MAX) {
        throw new SqlError(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "array size exceeds the maximum allowed (" + ELEMENTS_MAX + ")");
      }
    }
    for (int i = 0; i < lengths.length; i++) {
      requireBounds(lowerBounds[i], lengths[i]);
    }
    ValueLimit.requireParts(count);
    return (int) count;
  }

  /// @throws SqlError 54000 if the subscripts of a dimension would overflow an `int`
  public static void requireBounds(int lower, long length) {
    if (lower + length > Integer.MAX_VALUE) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "array lower bound is too large: " + lower);
    }
  }

  public int dimensions() {
    return lengths.length;
  }

  /// Returns how many elements there are in all dimensions.
  public int size() {
    return elements.length;
  }

  /// Returns the elements in row-major order.
  public List<@Nullable Object> list() {
    List<@Nullable Object> list = new ArrayList<>(elements.length);
    for (@Nullable Object element : elements) {
      list.add(element);
    }
    return Collections.unmodifiableList(list);
  }

  /// Returns the slices over the last `count` dimensions. `count` ranges from 1 to the number of
  /// dimensions.
  public Stream<SqlArray> slices(int count) {
    int[] inner = Arrays.copyOfRange(lengths, dimensions() - count, dimensions());
    int[] bounds = Arrays.copyOfRange(lowerBounds, dimensions() - count, dimensions());
    int size = Arrays.stream(inner).reduce(1, (a, b) -> a * b);
    return IntStream.range(0, size() / size)
        .mapToObj(i ->
            new SqlArray(
                elementType,
                inner,
                bounds,
                Arrays.copyOfRange(elements, i * size, (i + 1) * size)));
  }

  /// Returns the upper bound of a dimension. Dimensions are numbered from 0.
  public int upperBound(int dimension) {
    return lowerBounds[dimension] + lengths[dimension] - 1;
  }

  public boolean sameShape(SqlArray other) {
    return Arrays.equals(lengths, other.lengths) && Arrays.equals(lowerBounds, other.lowerBounds);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SqlArray array
        && sameShape(array)
        && Arrays.equals(elements, array.elements);
  }

  @Override
  public int hashCode() {
    return Hashes.of(elements);
  }
}
