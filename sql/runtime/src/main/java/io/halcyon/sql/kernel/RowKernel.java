package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.CancellationCheck;
import io.halcyon.sql.memory.AllocationTracker;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import org.jspecify.annotations.Nullable;

/// Runs a row-at-a-time function over vectors.
///
/// @param strict whether a NULL argument makes the result NULL
/// @param result the physical type of the results
record RowKernel(RowFunction function, boolean strict, PhysicalType result) implements Kernel {
  @Override
  public Vector apply(Vector[] arguments, int rows, SessionContext session) {
    return apply(arguments, rows, session, ExpressionMemory.UNLIMITED);
  }

  @Override
  public Vector apply(
      Vector[] arguments, int rows, SessionContext session, ExpressionMemory expressionMemory) {
    return CancellationCheck.during(
        expressionMemory::checkNotCancelled,
        () -> applyToEach(arguments, rows, session, expressionMemory));
  }

  private Vector applyToEach(
      Vector[] arguments, int rows, SessionContext session, ExpressionMemory expressionMemory) {
    AllocationTracker allocations =
        result == PhysicalType.OBJECT ? new AllocationTracker(expressionMemory) : null;
    VectorBuilder builder = new VectorBuilder(result, rows);
    for (int row = 0; row < rows; row++) {
      expressionMemory.checkNotCancelled();
      // A new array for each row, because the function may retain it.
      @Nullable Object[] values = new @Nullable Object[arguments.length];
      boolean anyNull = false;
      for (int i = 0; i < values.length; i++) {
        values[i] = arguments[i].get(row);
        anyNull |= values[i] == null;
      }
      Object value = strict && anyNull ? null : function.apply(values, session);
      if (allocations != null) {
        allocations.add(value, values);
      }
      builder.add(value);
    }
    return builder.build();
  }
}
