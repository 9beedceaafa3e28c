package io.halcyon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.RouterEnvironment;
import io.halcyon.router.dispatch.NodeLinks;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.JdbcSession;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A production router of a [TestCluster], and the ways to open sessions on it. The user and the
/// database are `halcyon` unless others are given.
public final class TestRouter implements AutoCloseable {
  private static final String DEFAULT = "halcyon";

  /// What the routers of one cluster share.
  record Shared(
      String name,
      TestClock clock,
      PendingTasks pending,
      Network network,
      ControlPlane control,
      Consumer<Runnable> background,
      boolean grpc,
      boolean ports) {}

  private final Shared shared;
  private final String name;
  private final Router router;
  private volatile long offsetMicros;

  TestRouter(Shared shared, int number, RouterConfig config) throws IOException {
    this.shared = shared;
    this.name = shared.name() + "-router-" + number;
    this.router =
        Router.startIn(
            config,
            new OffsetClock(),
            new Environment(shared, number, InMemoryListener.open(name)));
  }

  /// Returns the router itself.
  public Router process() {
    return router;
  }

  /// Returns a URL to which further options can be appended after `&`.
  public String jdbcUrl(String user) {
    return databaseUrl(DEFAULT, "user=" + user);
  }

  /// @param options the driver's, such as `user=ann`
  public String databaseUrl(String database, String... options) {
    if (shared.ports()) {
      return Jdbc.databaseUrl(router.postgresAddress(), database, options);
    }
    // The driver ignores the address, because the factory's sockets are connected.
    return Jdbc.databaseUrl("127.0.0.1:1", database, options)
        + "&sslmode=disable&gssEncMode=disable&socketFactory=%s&socketFactoryArg=%s"
            .formatted(InMemorySocketFactory.class.getName(), name);
  }

  public Connection connect(String... options) throws SQLException {
    return DriverManager.getConnection(databaseUrl(DEFAULT, options));
  }

  /// Returns a connection for a client that speaks the PostgreSQL protocol itself.
  public Socket socket() throws IOException {
    return InMemoryListener.connect(name);
  }

  public JdbcSession session() throws SQLException {
    return new JdbcSession(jdbcUrl(DEFAULT), this::hastenWaits);
  }

  public DirectSession directSession() {
    return directSession(DEFAULT, DEFAULT);
  }

  public DirectSession directSession(String user, String database) {
    return new DirectSession(router.sqlServices(), user, database);
  }

  /// Returns the counter of this router's requests for sessions in the database `halcyon`.
  public Costs costs() {
    return costs(DEFAULT);
  }

  public Costs costs(String database) {
    return new Costs(router, shared.clock(), () -> awaitCatalogLease(database));
  }

  /// Returns when earlier transactions have cleaned up and the database's statements run under a
  /// catalog lease. It advances the clock, by some seconds after DDL.
  public void awaitCatalogLease(String database) {
    var engine = (DistributedSqlEngine) router.sqlEngine();
    try (DirectSession probe = directSession(DEFAULT, database)) {
      int id = engine.catalog().requireDatabase(database).id();
      Eventually.holds(
          "a catalog lease",
          () -> {
            shared.clock().advance(Duration.ofMillis(engine.hasCatalogLease(id) ? 50 : 250));
            probe.ok("SELECT FROM pg_am");
            shared.pending().awaitNone();
            return engine.hasCatalogLease(id);
          });
    }
  }

  /// Returns when a session of any router waits for a lock, as `pg_stat_activity` shows it. It
  /// advances the clock, because a router learns of a wait only after a moment.
  public void awaitBlocked(int processId) {
    awaitBlocked("pid = " + processId, () -> {});
  }

  /// Returns when any session waits for a lock, and fails if the statement ends before.
  public void awaitBlocked(Future<?> statement) {
    awaitBlocked("true", () -> assertThat(statement).as("a statement that must wait").isNotDone());
  }

  private void awaitBlocked(String session, Runnable check) {
    String blocked =
        "SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND " + session;
    // Another direct session would replace the calling thread's.
    try (JdbcSession observer = session()) {
      Eventually.holds(
          "a session to block: " + session,
          () -> {
            check.run();
            shared.clock().advance(Duration.ofMillis(20));
            return observer.run(blocked).equals("t");
          });
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  /// Advances the clock to the shards' next report of lock waits, if any request waits.
  public void hastenWaits() {
    shared.pending().awaitNone();
    if (shared.network().unanswered().stream().anyMatch(ShardCall::isOfSession)) {
      shared.clock().advance(Duration.ofMillis(50));
    }
  }

  /// Sets the router's wall clock ahead of the cluster's, or behind it.
  public void offsetClock(Duration offset) {
    offsetMicros = offset.toNanos() / 1_000;
  }

  /// Stops the router, and ends its sessions.
  @Override
  public void close() {
    router.close();
  }

  private final class OffsetClock implements PhysicalClock {
    @Override
    public long millis() {
      return wallMicros() / 1_000;
    }

    @Override
    public long wallMicros() {
      return shared.clock().wallMicros() + offsetMicros;
    }

    @Override
    public long monotonicNanos() {
      return shared.clock().monotonicNanos();
    }
  }

  private static final class Environment implements RouterEnvironment, EventLoops.Substitutes {
    private final Shared shared;
    private final int number;
    private final InMemoryListener listener;
    private @Nullable EventLoops loops;

    Environment(Shared shared, int number, InMemoryListener listener) {
      this.shared = shared;
      this.number = number;
      this.listener = listener;
    }

    @Override
    public EventLoops startLoops(@Nullable Tls tls, AddressBook addresses) {
      if (tls != null) {
        throw new IllegalArgumentException("a test cluster has no TLS");
      }
      loops = EventLoops.with(this);
      return loops;
    }

    @Override
    public ScheduledExecutorService timed(ScheduledExecutorService loop) {
      return new ClockedExecutor(loop, shared.clock(), shared.pending());
    }

    @Override
    public ManagedChannel channel(String address) {
      return shared.control().channel(address, Objects.requireNonNull(loops).next());
    }

    @Override
    public Optional<NodeLinks> links(HlcExchange hlc) {
      return Optional.of(shared.network().links(number, Objects.requireNonNull(loops).next(), hlc));
    }

    @Override
    public Optional<ServerSocket> postgresListener() {
      if (shared.ports()) {
        listener.close();
        return Optional.empty();
      }
      return Optional.of(listener);
    }

    @Override
    public boolean servesGrpc() {
      return shared.grpc();
    }

    @Override
    public boolean servesHttp() {
      return false;
    }

    @Override
    public void startBackgroundWork(Runnable start) {
      shared.background().accept(start);
    }
  }
}
