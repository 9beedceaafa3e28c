package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.router.replication.WalSenders;
import io.halcyon.router.sql.SessionSlots;
import io.halcyon.router.sql.SqlServices;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.SqlSession;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves SQL to PostgreSQL's clients. Thread-safe.
public final class PostgresServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PostgresServer.class);
  private static final int BACKLOG = 256;

  /// Connections that may be logging in beyond the session limit, so that cancel requests and
  /// administrators get through when it is reached.
  private static final int SPARE = 128;

  /// The services that connections use.
  ///
  /// @param tls null for plaintext connections; otherwise plaintext connections are refused
  /// @param errors receives the SQLSTATE of each error that is sent to a client
  public record Services(
      SqlServices sql, WalSenders senders, @Nullable Tls tls, Consumer<String> errors) {}

  private final PostgresConfig config;
  private final Services services;
  private final ServerSocket listening;
  private final Map<Integer, PostgresConnection> connections = new ConcurrentHashMap<>();
  private final SessionSlots slots;
  private final Logins logins = new Logins();
  private volatile boolean closed;

  private PostgresServer(PostgresConfig config, Services services, ServerSocket listening) {
    this.config = config;
    this.services = services;
    this.listening = listening;
    this.slots = new SessionSlots(config.connectionsMax());
  }

  /// Starts to serve.
  ///
  /// @throws IOException if the address cannot be bound
  public static PostgresServer start(
      PostgresConfig config, InetSocketAddress address, Services services) throws IOException {
    ServerSocket listening = new ServerSocket();
    boolean bound = false;
    try {
      listening.setReuseAddress(true);
      listening.bind(address, BACKLOG);
      bound = true;
    } finally {
      if (!bound) {
        listening.close();
      }
    }
    return start(config, listening, services);
  }

  /// Starts to serve the connections that a bound socket accepts.
  public static PostgresServer start(
      PostgresConfig config, ServerSocket listening, Services services) {
    PostgresServer server = new PostgresServer(config, services, listening);
    Thread.ofVirtual().name("halcyon-postgres-accept").start(server::accept);
    log.atInfo()
        .addKeyValue("port", server.port())
        .addKeyValue("tls", services.tls() != null)
        .log("PostgreSQL protocol served");
    return server;
  }

  /// Returns the port.
  public int port() {
    return listening.getLocalPort();
  }

  /// Returns how many connections count against the limit.
  public int connectionCount() {
    return slots.count();
  }

  PostgresConfig config() {
    return config;
  }

  Services services() {
    return services;
  }

  /// Counts a session that has logged in against the limit.
  ///
  /// @throws SqlError 53300 if its tenant gets no further slot, or its login was displaced
  SessionSlots.Slot admit(SqlSession session) {
    SessionSlots.Slot slot =
        logins.finish(session.identity().processId()) ? slots.tryAcquire(session) : null;
    if (slot == null) {
      throw tooMany();
    }
    return slot;
  }

  static SqlError tooMany() {
    return new SqlError(SqlState.TOO_MANY_CONNECTIONS, "sorry, too many clients already")
        .withDetail(FairShare.RESERVE_NOTE)
        .withHint("Raise router.postgres.connections-max, or use a pool.");
  }

  private void accept() {
    while (!closed) {
      try {
        serve(listening.accept());
      } catch (SocketException e) {
        if (!closed) {
          log.atWarn().setCause(e).log("accepting PostgreSQL connections failed");
        }
      } catch (IOException e) {
        log.atWarn().setCause(e).log("a PostgreSQL connection could not be accepted");
      }
    }
  }

  private void serve(Socket socket) throws IOException {
    int processId = services.sql().processIds().getAsInt();
    int secret = (int) Randomness.identity();
    PostgresConnection connection = new PostgresConnection(this, socket, processId, secret);
    // A displaced connection stays until its thread has noticed.
    long beyond = (long) connections.size() - Math.max(config.connectionsMax(), slots.count());
    if (beyond >= 2 * SPARE) {
      connection.refuse();
      return;
    }
    if (beyond >= SPARE) {
      logins.displaceOldest();
    }
    logins.begin(processId, connection::disconnect);
    connections.put(processId, connection);
    if (closed) {
      // The connection was accepted during `close`, which may have missed it.
      connection.closeWhenIdle();
    }
    Thread.ofVirtual()
        .name("halcyon-postgres-" + processId)
        .start(() -> {
          try {
            connection.run();
          } finally {
            var _ = logins.finish(processId);
            connections.remove(processId);
          }
        });
  }

  /// Closes all connections: idle ones at once, others when their transaction ends, and any that
  /// remain after the grace period.
  public void close(Duration grace) {
    closed = true;
    try {
      listening.close();
    } catch (IOException e) {
      log.atDebug().setCause(e).log("closing the PostgreSQL port");
    }
    connections.values().forEach(PostgresConnection::closeWhenIdle);
    long until = services.sql().clock().monotonicNanos() + grace.toNanos();
    while (!connections.isEmpty() && services.sql().clock().monotonicNanos() - until < 0) {
      java.util.concurrent.locks.LockSupport.parkNanos(5_000_000);
    }
    connections.values().forEach(PostgresConnection::disconnect);
  }

  @Override
  public void close() {
    close(Duration.ZERO);
  }
}
