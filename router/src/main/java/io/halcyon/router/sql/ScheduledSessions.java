package io.halcyon.router.sql;

import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.audit.Protocol;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.engine.cron.RunSessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import java.util.Map;

/// Opens the sessions of scheduled runs as it opens those of clients. Thread-safe.
public record ScheduledSessions(SqlServices services) implements RunSessions {
  private static final Map<String, String> SETTINGS = Map.of("application_name", "pg_cron");

  @Override
  public int nextProcessId() {
    return services.processIds().getAsInt();
  }

  @Override
  public boolean trustsUserNames() {
    return services.access().isOpen();
  }

  @Override
  public Timeouts timeouts() {
    return services.timeouts();
  }

  @Override
  public Session open(
      String user, boolean hasRole, String database, int processId, Runnable onCancel) {
    Caller caller = new Caller(user, hasRole, "", Protocol.JOB);
    // A router without TLS does not keep its cached roles up to date.
    RoleDescriptor role = services.admit(caller, database).catalog().role(user);
    Access.SessionSlot slot = services.access().acquireSessionSlot(caller, role);
    try {
      Signals signals = new Signals(onCancel);
      return new Listed(
          services.session(
              caller, ClientConnection.local(), database, SETTINGS, processId, signals),
          slot);
    } catch (RuntimeException e) {
      slot.close();
      throw e;
    }
  }

  /// A run has one request, so cancelling it ends the session as terminating does.
  private record Signals(Runnable onCancel) implements OpenSession.Control {
    @Override
    public boolean hasSecret(int secret) {
      return false;
    }

    @Override
    public void cancel() {
      onCancel.run();
    }

    @Override
    public void terminate(OpenSession.TerminationReason why) {
      onCancel.run();
    }

    @Override
    public void disconnect() {
      onCancel.run();
    }
  }

  private record Listed(OpenSession open, Access.SessionSlot slot) implements Session {
    @Override
    public SqlSession sql() {
      return open.session();
    }

    @Override
    public void query(String text, Client client) {
      sql().beginRequest();
      try {
        open.run(text, "", () -> sql().query(text, client));
      } catch (SqlError e) {
        throw sql().withTimeoutReason(e);
      } finally {
        sql().endRequest();
        open.markIdle(false);
      }
    }

    @Override
    public void close() {
      try (slot) {
        open.close();
      }
    }
  }
}
