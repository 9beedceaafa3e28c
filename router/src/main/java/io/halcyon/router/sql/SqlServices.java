package io.halcyon.router.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.OpenSessions;
import io.halcyon.router.audit.Outcomes;
import io.halcyon.router.audit.Protocol;
import io.halcyon.router.dispatch.AdmissionGate;
import io.halcyon.router.peers.ClusterSessions;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.auth.privilege.SetRole;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Tenants;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.engine.SqlEngine;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.SuperuserStatus;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.settings.SystemSettings;
import io.halcyon.sql.text.scalar.Calendar;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.IntSupplier;

/// The services that SQL sessions use, for all protocols. Thread-safe.
///
/// @param processIds assigns session ids, for `pg_backend_pid()` and cancel requests
/// @param access authenticates and authorizes clients
/// @param open the sessions of this router
/// @param clusterSessions the sessions of all routers
/// @param failures the serialization failures that were sent to clients
public record SqlServices(
    SqlEngine engine,
    PhysicalClock clock,
    Timeouts timeouts,
    IntSupplier processIds,
    SystemSettings system,
    Access access,
    OpenSessions open,
    ClusterSessions clusterSessions,
    PreparedMemory prepared,
    SerializationFailures failures,
    AdmissionGate gate) {
  private static final String DEFAULT_USER = "halcyon";

  /// Returns a gRPC caller, with the user name that it claims unless it has logged in.
  static Caller named(Caller caller, String claimed) {
    return caller.authenticated()
        ? caller
        : new Caller(claimed.isEmpty() ? DEFAULT_USER : claimed, false, caller.from());
  }

  /// Creates a session that the calling thread will serve. Blocks.
  ///
  /// @param database the name that the client sent; empty for the default database
  /// @param requestedSettings the settings that the client sent
  /// @throws SqlError if the caller may not connect to that database, or a setting is invalid
  public OpenSession session(
      Caller caller,
      ClientConnection connection,
      String database,
      Map<String, String> requestedSettings,
      int processId,
      OpenSession.Control control) {
    SqlSession session =
        unlisted(admit(caller, database), caller, connection, requestedSettings, processId);
    return open.open(session, caller.from(), control);
  }

  SessionStartup admit(Caller caller, String database) {
    Failure closed = gate.checkNew();
    if (closed != null) {
      throw new SqlError(SqlState.CANNOT_CONNECT_NOW, closed.message())
          .withHint("Connect to another router.");
    }
    try {
      SessionStartup startup = engine.admit(database, caller.name(), caller.authenticated());
      // A schedule that a trusted name has created belongs to the first role.
      if (caller.protocol() != Protocol.JOB || caller.authenticated()) {
        startup.requireKnownUser(caller.name(), caller.authenticated());
      }
      return startup;
    } catch (SqlError refused) {
      throw recorded(refused, caller, database);
    }
  }

  private Settings initialSettings(
      SessionStartup startup, Caller caller, Map<String, String> requested) {
    try {
      SetRole.requireAtLogin(startup.catalog(), caller.name(), caller.authenticated(), requested);
      return new Settings(caller.name(), startup.settings(requested));
    } catch (SqlError refused) {
      throw recorded(refused, caller, startup.database().name());
    }
  }

  /// Records the refusal of a gRPC session, whose connection has logged in without a database and
  /// settings. On the other protocol it is the refusal of the login.
  private SqlError recorded(SqlError refused, Caller caller, String database) {
    if (caller.protocol() == Protocol.GRPC) {
      AuditEvent event = AuditEvent.of(AuditClass.LOGIN, "CONNECT", "");
      access.trail().refused(caller.actor("", database), event, Outcomes.of(refused));
    }
    return refused;
  }

  /// Without TLS, a gRPC caller has no address.
  private static Caller located(Caller caller, ClientConnection connection) {
    InetSocketAddress client = connection.client();
    return client == null || !caller.from().isEmpty()
        ? caller
        : new Caller(
            caller.name(), caller.authenticated(), client.getHostString(), caller.protocol());
  }

  /// Creates the session of a client that has been admitted, without listing it.
  SqlSession unlisted(
      SessionStartup startup,
      Caller caller,
      ClientConnection connection,
      Map<String, String> requestedSettings,
      int processId) {
    DatabaseDescriptor found = startup.database();
    Settings settings = initialSettings(startup, caller, requestedSettings);
    settings.sources(startup.sources(requestedSettings));
    settings.locale(found.collation());
    settings.follow(system);
    AuditAndQuotaHook auditHook =
        access.sessionHook(located(caller, connection), processId, found, gate);
    Identity identity =
        new Identity(
            caller.name(),
            found.name(),
            found.id(),
            processId,
            caller.authenticated(),
            auditHook,
            connection,
            Tenants.of(startup.catalog(), found.id(), caller.name()));
    SqlSession session = unlisted(settings, identity);
    SuperuserStatus.follow(session, startup.catalog());
    session.statistics().countIn(engine.counters(), engine::cachedCatalog);
    return session;
  }

  /// Returns a statement's error as its client should see it. Called once for each error, just
  /// before it is sent.
  public SqlError forClient(SqlSession session, SqlError error) {
    session.statistics().errorSent();
    return failures.onSent(session.withTimeoutReason(error), session.settings().lastIsolation());
  }

  /// Creates an internal session that is not listed.
  SqlSession unlisted(Settings settings, Identity identity) {
    return new SqlSession(
        engine.open(identity.databaseId()),
        settings,
        identity,
        () -> Calendar.ofUnixMicros(clock.wallMicros()),
        timeouts,
        clusterSessions,
        prepared);
  }
}
