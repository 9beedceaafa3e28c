package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.memory.AllocationTracker;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.value.Nulls;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.ObjectVector;
import io.halcyon.sql.value.Vector;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// Applies an operator to two vectors of `numeric`. Only non-compact results can take much time or
/// memory, so only they get memory accounting and a cancellation check.
record NumericKernel(BinaryOperator<Numeric> operator) implements Kernel {
  @Override
  public Vector apply(Vector[] arguments, int rows, SessionContext session) {
    return apply(arguments, rows, session, ExpressionMemory.UNLIMITED);
  }

  @Override
  public Vector apply(
      Vector[] arguments, int rows, SessionContext session, ExpressionMemory expressionMemory) {
    ObjectVector left = (ObjectVector) arguments[0];
    ObjectVector right = (ObjectVector) arguments[1];
    AllocationTracker allocations = new AllocationTracker(expressionMemory);
    @Nullable Object[] results = new @Nullable Object[rows];
    for (int row = 0; row < rows; row++) {
      if (left.get(row) instanceof Numeric a && right.get(row) instanceof Numeric b) {
        Numeric result = operator.apply(a, b);
        results[row] = result;
        if (!result.isCompact()) {
          expressionMemory.checkNotCancelled();
          allocations.add(result);
        }
      }
    }
    return new ObjectVector(results, rows, Nulls.either(left.nulls(), right.nulls()));
  }
}
