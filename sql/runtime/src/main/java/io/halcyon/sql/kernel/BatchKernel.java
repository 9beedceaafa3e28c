package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Vector;
import java.util.function.Function;

/// Runs a strict row-at-a-time function that keeps state from row to row, such as what it has
/// derived from a constant argument. Each batch gets an instance of its own.
record BatchKernel(Function<SessionContext, RowFunction> functions, PhysicalType result)
    implements Kernel {
  @Override
  public Vector apply(Vector[] arguments, int rows, SessionContext session) {
    return apply(arguments, rows, session, ExpressionMemory.UNLIMITED);
  }

  @Override
  public Vector apply(
      Vector[] arguments, int rows, SessionContext session, ExpressionMemory expressionMemory) {
    return new RowKernel(functions.apply(session), true, result)
        .apply(arguments, rows, session, expressionMemory);
  }
}
