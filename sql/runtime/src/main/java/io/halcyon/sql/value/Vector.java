package io.halcyon.sql.value;

import io.halcyon.sql.type.PhysicalType;
import org.jspecify.annotations.Nullable;

/// The values of one column or expression for the rows of a batch.
///
/// The arrays are shared, not copied: the producer must not modify a vector after handing it over.
/// An array may be longer than the vector. The array element of a NULL row is meaningless, but must
/// be safe for a kernel to compute with.
public sealed interface Vector
    permits BooleanVector, IntVector, LongVector, DoubleVector, ObjectVector {
  /// Returns how many rows there are.
  int size();

  /// Returns which rows are NULL; null if none is.
  long @Nullable [] nulls();

  /// Returns one value: `Boolean`, `Integer`, `Long`, `Double` or the object; null for NULL.
  @Nullable Object get(int row);

  /// Returns the vector of the given rows, in their order.
  ///
  /// @param count how many elements of `rows` are used
  Vector select(int[] rows, int count);

  /// Returns the same values with further rows NULL.
  Vector withNulls(long @Nullable [] nulls);

  /// Returns a prefix of this vector that shares its array.
  Vector first(int rows);

  default boolean isNull(int row) {
    return Nulls.isNull(nulls(), row);
  }

  /// Returns a vector that holds `value` in each of `rows` rows.
  static Vector repeat(PhysicalType physicalType, @Nullable Object value, int rows) {
    if (value == null && rows <= Batch.ROWS) {
      return NullVectors.of(physicalType).first(rows);
    }
    VectorBuilder builder = new VectorBuilder(physicalType, rows);
    if (value == null) {
      builder.addNulls(rows);
    }
    for (int row = 0; value != null && row < rows; row++) {
      builder.add(value);
    }
    return builder.build();
  }
}
