package io.halcyon.router.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.rpc.CallGuard;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Opens SQL sessions over gRPC, limits their number, and closes them. Thread-safe.
public final class SqlSessions {
  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  private final SqlConfig config;
  private final int notificationBytesMax;
  private final SqlServices services;
  private final Consumer<String> errors;
  private final Set<GrpcSqlSession> open = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /// @param notificationBytesMax the maximum size of the notifications queued for one client
  /// @param errors receives the SQLSTATE of each error that is sent to a client
  public SqlSessions(
      SqlConfig config, int notificationBytesMax, SqlServices services, Consumer<String> errors) {
    this.notificationBytesMax = notificationBytesMax;
    this.errors = errors;
    this.config = config;
    this.services = services;
  }

  /// Starts a session on its own virtual thread.
  ///
  /// @throws HalcyonException `Overloaded` if there are too many sessions, `Unavailable` during
  ///   shutdown
  public GrpcSqlSession open(SqlResponseSink sink, Caller caller, ClientConnection connection) {
    if (closed) {
      throw new HalcyonException(new Failure.Unavailable("the router is shutting down"));
    }
    if (open.size() >= config.sessionsMax()) {
      errors.accept(SqlState.TOO_MANY_CONNECTIONS);
      throw new HalcyonException(
          new Failure.Overloaded(
              "%d sessions of SQL are open already (router.sql.sessions-max)"
                  .formatted(open.size()),
              RETRY_AFTER));
    }
    Access access = services.access();
    int number = services.processIds().getAsInt();
    GrpcSqlSession grpcSession =
        new GrpcSqlSession(
            sink, services, number, caller, connection, config.sessionsMax(), notificationBytesMax, errors);
    open.add(grpcSession);
    if (closed) {
      // `close` began after the check above, and may have missed this session.
      grpcSession.closeWhenIdle();
    }
    CallGuard.startThread(
        "halcyon-sql-" + number,
        () -> {
          try (var _ = access.acquireSessionSlot(caller)) {
            grpcSession.run();
          } catch (SqlError tooMany) {
            errors.accept(tooMany.sqlState());
            sink.fail(new Failure.Overloaded(String.valueOf(tooMany.getMessage()), RETRY_AFTER));
          } catch (HalcyonException e) {
            sink.fail(e.failure());
          } finally {
            open.remove(grpcSession);
          }
        });
    return grpcSession;
  }

  /// Returns the number of open sessions.
  public int count() {
    return open.size();
  }

  /// Closes all sessions: idle ones at once, others when their transaction ends, and any that
  /// remain after the grace period. Blocks.
  public void close(Duration grace) {
    closed = true;
    open.forEach(GrpcSqlSession::closeWhenIdle);
    PhysicalClock clock = services.clock();
    long until = clock.monotonicNanos() + grace.toNanos();
    while (!open.isEmpty() && clock.monotonicNanos() - until < 0) {
      LockSupport.parkNanos(5_000_000);
    }
    open.forEach(GrpcSqlSession::onDisconnect);
  }
}
