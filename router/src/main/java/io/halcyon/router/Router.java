package io.halcyon.router;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.HoldHistoryRequest;
import io.halcyon.router.access.Access;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.console.ClusterReports;
import io.halcyon.router.console.Console;
import io.halcyon.router.console.ConsoleAccess;
import io.halcyon.router.console.SqlReports;
import io.halcyon.router.dispatch.AdmissionGate;
import io.halcyon.router.erasure.Erasure;
import io.halcyon.router.history.HistoryGauges;
import io.halcyon.router.history.ProtectedTimestampUpdater;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.router.lease.LeaseErasure;
import io.halcyon.router.lease.LeaseExpiry;
import io.halcyon.router.lease.Locks;
import io.halcyon.router.metrics.RouterMetrics;
import io.halcyon.router.peers.ClusterTransactions;
import io.halcyon.router.pgwire.PostgresServer;
import io.halcyon.router.replication.WalSenders;
import io.halcyon.router.rpc.RouterServer;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.sql.SqlServices;
import io.halcyon.router.sql.WarmUp;
import io.halcyon.router.txn.kv.KvTransactions;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.router.txn.sql.TransactionStorage;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.RpcServerConfig;
import io.halcyon.rpc.http.HttpEndpoints;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.sql.engine.SqlEngine;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running router. Holds no durable state: losing one loses connections, never data.
///
/// Starting binds the ports and returns at once; the router becomes ready when it has received a
/// ring from a contact. Thread-safe.
public final class Router implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Router.class);

  private final RouterConfig config;
  private final RouterIdentity identity;
  private final ClusterView view = new ClusterView();
  private final AdmissionGate gate = new AdmissionGate();
  private final GuardedClock clock;
  private final Readiness readiness;
  private final Deque<Runnable> closers = new ArrayDeque<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private @Nullable ClusterAdmin admin;
  private @Nullable SqlServices sqlServices;
  private @Nullable TransactionStorage sqlStorage;
  private volatile @Nullable WarmUp warmUp;
  private int httpPort;
  private int postgresPort;

  private Router(RouterConfig config, PhysicalClock machine) {
    this.config = config;
    this.identity = new RouterIdentity(config.listen().shownHost());
    this.clock = new GuardedClock(machine, ClockConfig.DEFAULT, GuardedClock.STEP_DELAY);
    this.readiness = new Readiness(view, gate, config.contacts(), clock);
  }

  /// Starts a router with the machine's clock.
  ///
  /// @throws IOException if a port cannot be bound; then nothing is left running
  public static Router start(RouterConfig config) throws IOException {
    return start(config, SystemClock.INSTANCE);
  }

  /// @throws IOException if a port cannot be bound; then nothing is left running
  public static Router start(RouterConfig config, PhysicalClock clock) throws IOException {
    return start(config, clock, NioSocketChannel::new);
  }

  /// Starts a router on a given clock and network, for tests.
  ///
  /// @param sockets creates the sockets of all connections to nodes
  /// @throws IOException if a port cannot be bound; then nothing is left running
  public static Router start(
      RouterConfig config, PhysicalClock clock, ChannelFactory<NioSocketChannel> sockets)
      throws IOException {
    return startIn(config, clock, (tls, addresses) -> EventLoops.ofServer(tls, addresses, sockets));
  }

  /// @throws IOException if a port cannot be bound; then nothing is left running
  public static Router startIn(
      RouterConfig config, PhysicalClock clock, RouterEnvironment environment) throws IOException {
    Router router = new Router(config, clock);
    boolean started = false;
    try {
      router.open(environment);
      started = true;
    } finally {
      if (!started) {
        router.close();
      }
    }
    log.atInfo()
        .addKeyValue("grpc", router.grpcAddress())
        .addKeyValue("http", router.httpAddress())
        .log("router started");
    return router;
  }

  /// Starts the components, each of which uses only earlier ones. They close in reverse order.
  private void open(RouterEnvironment environment) throws IOException {
    var context = RouterContext.start(config, identity, clock, view, gate, environment, closers);
    var dispatch = DispatchComponent.start(context);
    var cluster = ClusterComponent.start(context, dispatch, readiness);
    var sql = EngineComponent.start(context, dispatch, cluster);
    var monitoring = MonitoringComponent.start(context, dispatch, cluster, sql);
    var sessions = SessionComponent.start(context, dispatch, cluster, sql, monitoring);
    JobComponent.start(context, cluster, sql, monitoring, sessions);
    admin = cluster.operators();
    sqlStorage = sql.storage();
    sqlServices = sessions.services();

    var blocking =
        new KvTransactions(dispatch.transactions(), dispatch.shards(), dispatch.admission());
    var services = grpcServices(context, dispatch, cluster, sql, monitoring, sessions, blocking);
    if (environment.servesGrpc()) {
      serveGrpc(context.loops(), services);
    }
    cluster.link().servePeerRequests(identity.name(), monitoring.localHandler());
    LeaseExpiry expiry = new LeaseExpiry(dispatch.dispatcher(), blocking, clock);
    environment.startBackgroundWork(expiry::start);
    closers.push(expiry::close);
    startProtectedTimestampUpdater(
        dispatch.transactions().protectedTimestamps(), cluster.operators(), context.metrics());
    if (config.postgres().enabled()) {
      servePostgres(context, sql, sessions);
    }
    if (environment.servesHttp()) {
      serveHttp(
          context.metrics(),
          console(cluster, sql, monitoring, sessions),
          context.tls(),
          sql.access());
    }
    sql.startJobs(context, cluster.operators());
  }

  private RouterServer.Services grpcServices(
      RouterContext context,
      DispatchComponent dispatch,
      ClusterComponent cluster,
      EngineComponent sql,
      MonitoringComponent monitoring,
      SessionComponent sessions,
      KvTransactions blocking) {
    var backups = BackupComponent.start(context, dispatch, cluster, sql, monitoring.settings());
    return new RouterServer.Services(
        dispatch.kvHandler(),
        dispatch.txnSessions(),
        dispatch.programExecutor(),
        blocking,
        new Locks(blocking, cluster.watches(), clock),
        monitoring.transactionAdmin(),
        new ClusterTransactions(
            monitoring.localHandler(), cluster.peers(), monitoring.transactionAdmin()),
        cluster.watches(),
        sessions.feeds(),
        cluster.operators(),
        monitoring.keyNames(),
        sessions.grpcSessions(),
        backups.exporter(),
        backups.loader(),
        backups.tables(),
        backups.jobs(),
        new Erasure.Services(
            cluster.operators(),
            sql.engine(),
            new LeaseErasure(blocking),
            cluster.peers().withLocal(monitoring.localHandler()),
            context.audit(),
            clock),
        dispatch.hlc(),
        context.tracing(),
        sql.access(),
        dispatch.pool(),
        MessageMemoryPool.ofTransport(clock, context.loops().next()));
  }

  private Console console(
      ClusterComponent cluster,
      EngineComponent sql,
      MonitoringComponent monitoring,
      SessionComponent sessions) {
    return new Console(
        cluster.operators(),
        cluster.events(),
        monitoring.activity(),
        new ClusterReports(
            () -> view.current().state(),
            monitoring.reports(),
            cluster.peers(),
            cluster.link().metricHistories()),
        new SqlReports(sessions.services(), sql.engine()::catalog),
        new ConsoleAccess(sql.access(), clock),
        clock);
  }

  private void startProtectedTimestampUpdater(
      ProtectedTimestamps protectedTimestamps, ClusterAdmin operators, RouterMetrics metrics) {
    ProtectedTimestampUpdater updater =
        new ProtectedTimestampUpdater(
            protectedTimestamps,
            HoldHistoryRequest.newBuilder()
                .setId(identity.id())
                .setHolder(identity.shownAddress())
                .build(),
            () -> view.current().state(),
            hold -> operators.holdHistory(hold, config.transactions().callTimeout()),
            clock);
    updater.start();
    closers.push(updater::close);
    RouterGauges.register(
        metrics,
        protectedTimestamps,
        new HistoryGauges(() -> view.current().state().getHistory(), clock));
  }

  private void serveGrpc(EventLoops loops, RouterServer.Services services) throws IOException {
    InetSocketAddress address =
        new InetSocketAddress(config.listen().host(), config.listen().grpcPort());
    RpcServerConfig defaults = RpcServerConfig.at(address);
    RouterServer server =
        RouterServer.start(
            new RpcServerConfig(
                address,
                defaults.messageBytesMax(),
                defaults.keepAlive(),
                config.closeGrace(),
                defaults.callsPerConnectionMax()),
            config.connectionAgeMax(),
            loops,
            services);
    closers.push(server::close);
    closers.push(services.txnSessions()::drain);
    closers.push(services.watches()::close);
    closers.push(services.feeds()::close);
    closers.push(() -> services.sql().close(config.closeGrace()));
    identity.setGrpcPort(server.port());
    readiness.publishTo(server::serving);
    closers.push(() -> readiness.publishTo(_ -> {}));
  }

  private void servePostgres(RouterContext context, EngineComponent sql, SessionComponent sessions)
      throws IOException {
    RouterMetrics metrics = context.metrics();
    WalSenders senders =
        new WalSenders(
            new WalSenders.Services(sql.slots(), sql.engine(), sql.timeouts(), clock),
            () -> view.current().state().getClusterId());
    var services =
        new PostgresServer.Services(
            sessions.services(), senders, context.tls(), metrics.sql()::error);
    Optional<ServerSocket> listener = context.environment().postgresListener();
    PostgresServer server =
        listener.isPresent()
            ? PostgresServer.start(config.postgres(), listener.get(), services)
            : PostgresServer.start(
                config.postgres(),
                new InetSocketAddress(config.listen().host(), config.listen().postgresPort()),
                services);
    closers.push(() -> server.close(config.closeGrace()));
    closers.push(senders::close);
    postgresPort = server.port();
    metrics
        .sql()
        .watchConnections("postgres", server::connectionCount, config.postgres().connectionsMax());
  }

  private void serveHttp(RouterMetrics metrics, Console console, @Nullable Tls tls, Access access)
      throws IOException {
    HttpEndpoints.Builder pages =
        HttpEndpoints.builder().metrics(metrics::scrape).readiness(this::problem);
    if (access.isOpen()) {
      console.addAll(pages);
    } else {
      console.addOverview(pages);
    }
    HttpEndpoints http =
        pages.start(new InetSocketAddress(config.listen().host(), config.listen().httpPort()));
    // Closed last: /healthz responds while in-flight operations finish.
    closers.addLast(http::close);
    httpPort = http.port();
    if (tls != null && config.console().httpsPort() != 0) {
      HttpEndpoints.Builder guarded =
          HttpEndpoints.builder()
              .metrics(metrics::scrape)
              .readiness(this::problem)
              .guarded(tls, console.gate());
      console.addAll(guarded);
      closers.push(
          guarded.start(new InetSocketAddress(config.listen().host(), config.console().httpsPort()))
              ::close);
    }
  }

  private Optional<String> problem() {
    if (closed.get()) {
      return Optional.of("shutting down");
    }
    WarmUp warming = warmUp;
    return readiness
        .problem()
        .or(() ->
            warming == null || warming.isOver() ? Optional.empty() : Optional.of("warming up"));
  }

  /// Returns whether the router can route, has a healthy clock, and is not warming up.
  public boolean ready() {
    return problem().isEmpty();
  }

  /// Returns `host:port` of the gRPC server.
  public String grpcAddress() {
    return new HostPort(config.listen().host(), identity.grpcPort()).toString();
  }

  /// Returns `host:port` of the HTTP server.
  public String httpAddress() {
    return new HostPort(config.listen().host(), httpPort).toString();
  }

  /// Returns `host:port` of the PostgreSQL protocol; port 0 if it is not served.
  public String postgresAddress() {
    return new HostPort(config.listen().host(), postgresPort).toString();
  }

  /// Returns the administrative operations.
  public ClusterAdmin admin() {
    return Objects.requireNonNull(admin);
  }

  /// Returns the SQL engine itself, with no wire protocol or authentication in front of it.
  public SqlEngine sqlEngine() {
    return Objects.requireNonNull(sqlServices).engine();
  }

  /// Returns what the SQL sessions of all protocols share.
  public SqlServices sqlServices() {
    return Objects.requireNonNull(sqlServices);
  }

  /// Starts the SQL [warm-up][WarmUp]; the router is not ready until it ends. Useful only once per
  /// process. Does not block.
  public Router startWarmUp() {
    WarmUp begun =
        WarmUp.begin(Objects.requireNonNull(sqlServices), Objects.requireNonNull(sqlStorage), view);
    warmUp = begun;
    closers.push(begun::close);
    return this;
  }

  /// Replaces the observer of the requests that SQL sessions send to shards.
  public void observe(RequestObserver observer) {
    Objects.requireNonNull(sqlStorage).observe(observer);
  }

  public ClusterView view() {
    return view;
  }

  /// Drains and stops the router: it reports not ready, ends its watches, lets in-flight operations
  /// finish within the grace period, and closes everything. Blocks; must not be called from an
  /// event loop.
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
    log.atInfo().addKeyValue("grpc", grpcAddress()).log("router stopped");
  }
}
