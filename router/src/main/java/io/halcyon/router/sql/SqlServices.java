package io.halcyon.router.sql;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.OpenSessions;
import io.halcyon.router.siblings.ClusterSessions;
import io.halcyon.sql.engine.EngineSession;
import io.halcyon.sql.engine.SqlEngine;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.Settings;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.text.Calendar;
import java.util.function.IntSupplier;

/// What sessions of SQL are served with, over whichever protocol. Thread-safe.
///
/// @param processIds numbers sessions, for `pg_backend_pid()` and cancel requests
/// @param access decides who may log in
/// @param open the sessions of this router
/// @param everywhere those of all routers
public record SqlServices(
    SqlEngine engine,
    PhysicalClock clock,
    Timeouts timeouts,
    IntSupplier processIds,
    Access access,
    OpenSessions open,
    ClusterSessions everywhere,
    PreparedMemory prepared) {
  /// Makes a session of what {@link #engine} has opened, for the calling thread to serve.
  public OpenSession session(
      EngineSession opened,
      Settings settings,
      Identity who,
      Caller caller,
      OpenSession.Control control) {
    return open.open(unlisted(opened, settings, who), caller.from(), control);
  }

  /// Makes one that nobody else sees.
  SqlSession unlisted(EngineSession opened, Settings settings, Identity who) {
    return new SqlSession(
        opened,
        settings,
        who,
        () -> Calendar.ofUnixMillis(clock.millis()),
        timeouts,
        everywhere,
        prepared);
  }
}
