package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.memory.FreshValues;
import io.halcyon.sql.memory.ValueRoom;
import io.halcyon.sql.type.Carrier;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import org.jspecify.annotations.Nullable;

/// Runs a function of single values over vectors, row by row.
///
/// @param strict whether a NULL argument makes the result NULL
/// @param result how results are held
record RowKernel(RowFunction function, boolean strict, Carrier result) implements Kernel {
  @Override
  public Vector apply(Vector[] arguments, int rows, SessionContext session) {
    return apply(arguments, rows, session, ValueRoom.ANY);
  }

  @Override
  public Vector apply(Vector[] arguments, int rows, SessionContext session, ValueRoom room) {
    FreshValues fresh = result == Carrier.OBJECT ? new FreshValues(room) : null;
    VectorBuilder builder = new VectorBuilder(result, rows);
    for (int row = 0; row < rows; row++) {
      room.requireGoing();
      // a new array for each row: a function may keep it
      @Nullable Object[] values = new @Nullable Object[arguments.length];
      boolean anyNull = false;
      for (int i = 0; i < values.length; i++) {
        values[i] = arguments[i].get(row);
        anyNull |= values[i] == null;
      }
      Object value = strict && anyNull ? null : function.apply(values, session);
      if (fresh != null) {
        fresh.add(value, values);
      }
      builder.add(value);
    }
    return builder.build();
  }
}
