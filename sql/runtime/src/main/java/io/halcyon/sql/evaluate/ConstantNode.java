package io.halcyon.sql.evaluate;

import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import org.jspecify.annotations.Nullable;

/// A constant. Its vector grows on demand to the largest batch size, because most constants are
/// evaluated for only one row, during constant folding.
final class ConstantNode implements Node {
  private final PhysicalType physicalType;
  private final @Nullable Object value;
  // A benign race: vectors are immutable, and a thread that misses another's vector creates its
  // own.
  private Vector made;

  ConstantNode(PhysicalType physicalType, @Nullable Object value) {
    this.physicalType = physicalType;
    this.value = value;
    this.made = Vector.repeat(physicalType, value, 1);
  }

  @Nullable Object value() {
    return value;
  }

  @Override
  public Vector evaluate(Batch batch, EvaluationContext context) {
    Vector vector = made;
    if (batch.size() > vector.size()) {
      vector = Vector.repeat(physicalType, value, batch.size());
      made = vector;
    }
    return vector.first(batch.size());
  }
}
