package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundExpression.ContextValue;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.IntervalCut;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.TimeWithZone;
import io.halcyon.sql.value.Vector;

/// Evaluates `current_date`, `current_user` and related functions.
final class ContextValues {
  private ContextValues() {}

  static Node node(ContextValue value) {
    PhysicalType physicalType = value.type().physicalType();
    return (batch, context) ->
        Vector.repeat(physicalType, of(value, context.session()), batch.size());
  }

  private static Object of(ContextValue value, SessionContext session) {
    long now = rounded(session.transactionMicros(), value.precision());
    long local = Calendar.toLocal(now, session.zone());
    return switch (value.kind()) {
      case DATE -> Calendar.day(local);
      case TIME ->
          new TimeWithZone(Calendar.timeOfDay(local), -Calendar.offsetSeconds(now, session.zone()));
      case TIMESTAMP -> now;
      case LOCAL_TIME -> Calendar.timeOfDay(local);
      case LOCAL_TIMESTAMP -> local;
      case USER -> session.user();
      case SESSION_USER -> SecurityContext.of(session).sessionUser();
      case DATABASE -> session.database();
    };
  }

  private static long rounded(long micros, int precision) {
    return precision < 0 ? micros : IntervalCut.rounded(micros, precision);
  }
}
