package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundExpression.ContextValue;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRoles;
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
    return switch (value.kind()) {
      case DATE -> Calendar.day(local(value, session));
      case TIME ->
          new TimeWithZone(
              Calendar.timeOfDay(local(value, session)),
              -Calendar.offsetSeconds(now(value, session), session.zone()));
      case TIMESTAMP -> now(value, session);
      case LOCAL_TIME -> Calendar.timeOfDay(local(value, session));
      case LOCAL_TIMESTAMP -> local(value, session);
      case USER -> SessionRoles.currentUser(session);
      case SESSION_USER -> SessionRoles.sessionUser(session);
      case DATABASE -> session.database();
    };
  }

  private static long local(ContextValue value, SessionContext session) {
    return Calendar.toLocal(now(value, session), session.zone());
  }

  private static long now(ContextValue value, SessionContext session) {
    long micros = session.transactionMicros();
    return value.precision() < 0 ? micros : IntervalCut.rounded(micros, value.precision());
  }
}
