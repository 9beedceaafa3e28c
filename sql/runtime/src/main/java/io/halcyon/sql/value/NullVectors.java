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
      for (int row = 0; row < Batch.ROWS; row++) {
        builder.add(null);
      }
      VECTORS.put(physicalType, builder.build());
    }
  }

  private NullVectors() {}

  /// Returns the all-NULL vector of the maximum batch size.
  static Vector of(PhysicalType physicalType) {
    return Objects.requireNonNull(VECTORS.get(physicalType));
  }

  /// Returns the shared vector of which a column is a slice, or null.
  @SuppressWarnings("ReferenceEquality") // Slices share its bitmap.
  static @Nullable Vector backingVectorOf(Vector column) {
    Vector absent =
        of(
            switch (column) {
              case BooleanVector _ -> PhysicalType.BOOLEAN;
              case IntVector _ -> PhysicalType.INT;
              case LongVector _ -> PhysicalType.LONG;
              case DoubleVector _ -> PhysicalType.DOUBLE;
              case ObjectVector _ -> PhysicalType.OBJECT;
            });
    return column.nulls() == absent.nulls() ? absent : null;
  }
}
