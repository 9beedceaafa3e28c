package io.halcyon.sql.value;

import io.halcyon.sql.type.PhysicalType;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Shared all-NULL vectors, one for each physical type. Most batches have unreferenced columns,
/// which use them.
final class NullVectors {
  private static final Map<PhysicalType, Vector> VECTORS = new EnumMap<>(PhysicalType.class);

  static {
    for (PhysicalType physicalType : PhysicalType.values()) {
      VectorBuilder builder = new VectorBuilder(physicalType, Batch.ROWS);
      builder.addNulls(Batch.ROWS);
      VECTORS.put(physicalType, builder.build());
    }
  }

  private NullVectors() {}

  /// Returns the all-NULL vector of the maximum batch size.
  static Vector of(PhysicalType physicalType) {
    return Objects.requireNonNull(VECTORS.get(physicalType));
  }

  /// Returns some rows of a column that is all NULL; null if it is not, or if finding out would
  /// cost more than selecting them.
  @SuppressWarnings("ReferenceEquality") // Slices of a shared vector have its bitmap.
  static @Nullable Vector select(Vector column, int count) {
    long[] nulls = column.nulls();
    if (nulls == null) {
      return null;
    }
    PhysicalType physicalType =
        switch (column) {
          case BooleanVector _ -> PhysicalType.BOOLEAN;
          case IntVector _ -> PhysicalType.INT;
          case LongVector _ -> PhysicalType.LONG;
          case DoubleVector _ -> PhysicalType.DOUBLE;
          case ObjectVector _ -> PhysicalType.OBJECT;
        };
    return nulls == of(physicalType).nulls()
            || (count >= column.size() / Long.SIZE && Nulls.areAll(nulls, column.size()))
        ? Vector.repeat(physicalType, null, count)
        : null;
  }
}
