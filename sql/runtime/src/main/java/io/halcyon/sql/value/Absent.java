package io.halcyon.sql.value;

import io.halcyon.sql.type.Carrier;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Shared all-NULL vectors, one for each physical type. Most batches have unreferenced columns,
/// which use them.
final class Absent {
  private static final Map<Carrier, Vector> VECTORS = new EnumMap<>(Carrier.class);

  static {
    for (Carrier carrier : Carrier.values()) {
      VectorBuilder builder = new VectorBuilder(carrier, Batch.ROWS);
      for (int row = 0; row < Batch.ROWS; row++) {
        builder.add(null);
      }
      VECTORS.put(carrier, builder.build());
    }
  }

  private Absent() {}

  /// Returns the all-NULL vector of the maximum batch size.
  static Vector of(Carrier carrier) {
    return Objects.requireNonNull(VECTORS.get(carrier));
  }

  /// Returns the shared vector of which a column is a slice, or null.
  @SuppressWarnings("ReferenceEquality") // Slices share its bitmap.
  static @Nullable Vector like(Vector column) {
    Vector absent =
        of(
            switch (column) {
              case BooleanVector _ -> Carrier.BOOLEAN;
              case IntVector _ -> Carrier.INT;
              case LongVector _ -> Carrier.LONG;
              case DoubleVector _ -> Carrier.DOUBLE;
              case ObjectVector _ -> Carrier.OBJECT;
            });
    return column.nulls() == absent.nulls() ? absent : null;
  }
}
