package io.halcyon.router.sql;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.access.Access;
import io.halcyon.router.activity.OpenSessions;
import io.halcyon.router.siblings.ClusterSessions;
import io.halcyon.sql.engine.EngineSession;
import io.halcyon.sql.engine.SqlEngine;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.Settings;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import java.time.Duration;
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
    ClusterSessions everywhere) {
  private static final long EPOCH_MICROS = Duration.ofDays(10_957).toMillis() * 1_000;

  /// Makes a session of what {@link #engine} has opened.
  public SqlSession session(EngineSession opened, Settings settings, Identity who) {
    return new SqlSession(
        opened, settings, who, () -> clock.millis() * 1_000 - EPOCH_MICROS, timeouts, everywhere);
  }
}
