package io.halcyon.sql.kernel;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;

/// The functions that find blocking sessions, and signal sessions and routers.
final class SignalFunctions {
  private static final long LOOK_MILLIS = 50;

  private SignalFunctions() {}

  static void define(KernelTable table) {
    table.any("pg_reload_conf", (_, session) -> session.services().settings().reload());
    table.any(
        "pg_cancel_backend",
        (a, session) -> signal((Integer) requireNonNull(a[0]), Sessions.Signal.CANCEL, session));
    table.any(
        "pg_terminate_backend",
        (a, session) ->
            terminate((Integer) requireNonNull(a[0]), (Long) requireNonNull(a[1]), session));
    table.any(
        "pg_blocking_pids",
        (a, session) ->
            SqlArray.of(
                Types.INT4,
                session.services().activity().blockers((Integer) requireNonNull(a[0]))));
  }

  private static boolean signal(int processId, Sessions.Signal signal, SessionContext session) {
    SessionServices services = session.services();
    Sessions.Report found = services.activity().sessions().find(processId);
    if (found == null) {
      return false;
    }
    services.privileges().requireSignal(processId, found.peer().user(), session);
    boolean signalled = services.activity().sessions().signal(processId, signal);
    if (processId == services.identity().processId()) {
      throw SqlError.cancelled();
    }
    return signalled;
  }

  /// @param millis how long to wait for the session to end; 0 to not wait
  private static boolean terminate(int processId, long millis, SessionContext session) {
    if (millis < 0) {
      throw new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "\"timeout\" must not be negative");
    }
    boolean signalled = signal(processId, Sessions.Signal.TERMINATE, session);
    if (!signalled || millis == 0) {
      return signalled;
    }
    for (long left = millis;
        session.services().activity().sessions().find(processId) != null;
        left -= LOOK_MILLIS) {
      if (left <= 0) {
        return false;
      }
      session.services().clock().sleep(Math.min(left, LOOK_MILLIS) / 1e3);
    }
    return true;
  }
}
