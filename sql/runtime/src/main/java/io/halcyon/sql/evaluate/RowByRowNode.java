package io.halcyon.sql.evaluate;

import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;

/// Evaluates a call for one row at a time, because it may change the arguments of the next.
record RowByRowNode(Node call, PhysicalType type) implements Node {
  @Override
  public Vector evaluate(Batch batch, EvaluationContext context) {
    VectorBuilder values = new VectorBuilder(type, batch.size());
    batch.forEachRow(row -> values.add(call.evaluate(row, context).get(0)));
    return values.build();
  }
}
