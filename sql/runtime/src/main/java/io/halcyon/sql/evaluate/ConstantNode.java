package io.halcyon.sql.evaluate;

import io.halcyon.sql.type.Carrier;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import org.jspecify.annotations.Nullable;

/// The same value for each row. As many are made as the largest batch has needed: most constants
/// are evaluated for one row, when an expression is folded.
final class ConstantNode implements Node {
  private final Carrier carrier;
  private final @Nullable Object value;
  // Vectors do not change: a thread that does not see another one's makes its own.
  private Vector made;

  ConstantNode(Carrier carrier, @Nullable Object value) {
    this.carrier = carrier;
    this.value = value;
    this.made = Vector.repeat(carrier, value, 1);
  }

  @Override
  public Vector evaluate(Batch batch, EvaluationContext context) {
    Vector vector = made;
    if (batch.size() > vector.size()) {
      vector = Vector.repeat(carrier, value, batch.size());
      made = vector;
    }
    return vector.first(batch.size());
  }
}
