package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Calls a user-defined function for the rows of a batch. The first row is an ordinary call, which
/// binds the body and reports its errors. The others are computed together if the body allows it.
///
/// @param call makes one ordinary call
record UserFunctionKernel(Function function, CallTypes types, RowFunction call) implements Kernel {
  /// Fewer rows do not pay for compiling the body over vectors.
  private static final int ROWS_MIN = 4;

  @Override
  public Vector apply(Vector[] arguments, int rows, SessionContext session) {
    return apply(arguments, rows, session, ExpressionMemory.UNLIMITED);
  }

  @Override
  public Vector apply(
      Vector[] arguments, int rows, SessionContext session, ExpressionMemory expressionMemory) {
    RowFunction each = rows < ROWS_MIN ? call : new Calls(new Batch(rows, List.of(arguments)));
    return new RowKernel(each, function.strict(), types.result().physicalType())
        .apply(arguments, rows, session, expressionMemory);
  }

  /// The calls for one batch, which arrive in the order of its rows.
  private final class Calls implements RowFunction {
    private final Batch arguments;
    private @Nullable Vector laterResults;
    private int count;

    Calls(Batch arguments) {
      this.arguments = arguments;
    }

    @Override
    public @Nullable Object apply(@Nullable Object[] values, SessionContext session) {
      if (++count == 2) {
        laterResults =
            session.services().functions().callForAll(function.id(), types.arguments(), later());
      }
      return laterResults == null ? call.apply(values, session) : laterResults.get(count - 2);
    }

    /// Returns the arguments of all calls but the first.
    private Batch later() {
      int[] rows = new int[arguments.size()];
      int called = 0;
      for (int row = 0; row < rows.length; row++) {
        if (isCalled(row) && called++ > 0) {
          rows[called - 2] = row;
        }
      }
      return arguments.select(rows, called - 1);
    }

    private boolean isCalled(int row) {
      for (int i = 0; function.strict() && i < arguments.columns().size(); i++) {
        if (arguments.columns().get(i).isNull(row)) {
          return false;
        }
      }
      return true;
    }
  }
}
