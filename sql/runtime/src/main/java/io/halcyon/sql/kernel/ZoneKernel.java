package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.value.Vector;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Objects;

/// Runs a kernel in the time zone that an additional, constant argument names. See {@link
/// io.halcyon.sql.function.ZoneVariants}.
record ZoneKernel(Kernel original) implements Kernel {
  @Override
  public Vector apply(Vector[] arguments, int rows, SessionContext session) {
    return apply(arguments, rows, session, ExpressionMemory.UNLIMITED);
  }

  @Override
  public Vector apply(
      Vector[] arguments, int rows, SessionContext session, ExpressionMemory expressionMemory) {
    int last = arguments.length - 1;
    ZoneId zone =
        rows == 0
            ? session.zone()
            : ZoneId.of((String) Objects.requireNonNull(arguments[last].get(0)));
    SessionContext zoned =
        new SessionContext(
            zone,
            session.times(),
            session.dateOrder(),
            session.extraFloatDigits(),
            session.user(),
            session.database(),
            session.searchPath(),
            session.random(),
            session.services());
    return original.apply(Arrays.copyOf(arguments, last), rows, zoned, expressionMemory);
  }
}
