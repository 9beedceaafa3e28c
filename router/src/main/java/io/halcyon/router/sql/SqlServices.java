package io.halcyon.router.sql;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.OpenSessions;
import io.halcyon.router.siblings.ClusterSessions;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.Oversight;
import io.halcyon.sql.engine.SqlEngine;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.role.Admission;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.settings.SystemSettings;
import io.halcyon.sql.text.scalar.Calendar;
import java.util.Map;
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
    SystemSettings system,
    Access access,
    OpenSessions open,
    ClusterSessions everywhere,
    PreparedMemory prepared) {
  /// Makes a session, for the calling thread to serve. Blocks.
  ///
  /// @param database the name that the client has given; empty for the first
  /// @param asked the settings that it has given
  /// @throws io.halcyon.sql.error.SqlError if it is not let into that database, or a setting is
  ///   wrong
  public OpenSession session(
      Caller caller,
      String database,
      Map<String, String> asked,
      int processId,
      OpenSession.Control control) {
    Admission admission = engine.admit(database, caller.name(), caller.authenticated());
    DatabaseDescriptor found = admission.database();
    Settings settings = new Settings(caller.name(), admission.settings(asked));
    settings.locale(found.collation());
    settings.follow(system);
    Oversight oversight = access.oversight(caller, found);
    Identity who =
        new Identity(
            caller.name(), found.name(), found.id(), processId, caller.authenticated(), oversight);
    SqlSession session = unlisted(settings, who);
    session.statistics().countIn(engine.counters());
    return open.open(session, caller.from(), control);
  }

  /// Makes one that nobody else sees.
  SqlSession unlisted(Settings settings, Identity who) {
    return new SqlSession(
        engine.open(who.databaseId()),
        settings,
        who,
        () -> Calendar.ofUnixMillis(clock.wallMillis()),
        timeouts,
        everywhere,
        prepared);
  }
}
