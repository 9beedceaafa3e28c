package io.halcyon.sql.evaluate;

import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import org.jspecify.annotations.Nullable;

/// The same value for each row. As many are made as the largest batch has needed: most constants
/// are evaluated for one row, when an expression is folded.
final class ConstantNode implements Node {
  private final PhysicalType physicalType;
  private final @Nullable Object value;
  // Vectors do not change: a thread that does not see another one's makes its own.
  private Vector made;

  ConstantNode(PhysicalType physicalType, @Nullable Object value) {
    this.physicalType = physicalType;
    this.value = value;
    this.made = Vector.repeat(physicalType, value, 1);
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
