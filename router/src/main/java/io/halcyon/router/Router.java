package io.halcyon.router;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.v1.HoldHistoryRequest;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.router.access.Access;
import io.halcyon.router.activity.CarrierScheduler;
import io.halcyon.router.activity.ClusterEvents;
import io.halcyon.router.activity.KeyNames;
import io.halcyon.router.activity.OpenSessions;
import io.halcyon.router.activity.StatementLog;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.admin.PlacementRules;
import io.halcyon.router.admin.SqlPlacement;
import io.halcyon.router.admin.TableMoves;
import io.halcyon.router.backup.Exporter;
import io.halcyon.router.backup.Loader;
import io.halcyon.router.backup.TableRestores;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.console.Activity;
import io.halcyon.router.console.ClusterReports;
import io.halcyon.router.console.Console;
import io.halcyon.router.console.LocalReports;
import io.halcyon.router.console.SqlReports;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.NodeConnections;
import io.halcyon.router.erasure.Erasure;
import io.halcyon.router.feed.Feeds;
import io.halcyon.router.history.HistoryGauges;
import io.halcyon.router.history.ProtectedTimestampUpdater;
import io.halcyon.router.history.ProtectedTimestamps;
import io.halcyon.router.kv.Admission;
import io.halcyon.router.kv.KvRequestHandler;
import io.halcyon.router.lease.LeaseErasure;
import io.halcyon.router.lease.LeaseExpiry;
import io.halcyon.router.lease.Locks;
import io.halcyon.router.metrics.RouterMetrics;
import io.halcyon.router.notify.ClusterNotifications;
import io.halcyon.router.peers.ClusterIsolation;
import io.halcyon.router.peers.ClusterSessions;
import io.halcyon.router.peers.ClusterStatistics;
import io.halcyon.router.peers.ClusterTransactions;
import io.halcyon.router.peers.PeerRequestHandler;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.router.peers.SharedSettings;
import io.halcyon.router.pgwire.PostgresServer;
import io.halcyon.router.replication.SlotProtections;
import io.halcyon.router.replication.Slots;
import io.halcyon.router.replication.WalSenders;
import io.halcyon.router.rpc.ClusterLink;
import io.halcyon.router.rpc.RouterServer;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.sql.EventLoopTimeouts;
import io.halcyon.router.sql.SerializationFailures;
import io.halcyon.router.sql.SpreadConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.router.sql.SqlServices;
import io.halcyon.router.sql.SqlSessions;
import io.halcyon.router.sql.WarmUp;
import io.halcyon.router.subscription.PostgresSource;
import io.halcyon.router.txn.LargeTransactions;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.admin.TransactionAdmin;
import io.halcyon.router.txn.kv.KvPrograms;
import io.halcyon.router.txn.kv.KvTransactions;
import io.halcyon.router.txn.kv.ProgramExecutor;
import io.halcyon.router.txn.kv.TransactionSessions;
import io.halcyon.router.txn.shard.IntentResolver;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.router.txn.sql.TransactionStorage;
import io.halcyon.router.watch.Watches;
import io.halcyon.rpc.AddressBook;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FrameConfig;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.RpcServerConfig;
import io.halcyon.rpc.http.HttpEndpoints;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.monitor.MetricSampler;
import io.halcyon.rpc.monitor.ProcessResources;
import io.halcyon.rpc.monitor.StallMonitor;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.rpc.trace.Tracing;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.SqlEngine;
import io.halcyon.sql.engine.spread.SpreadSettings;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.notify.NotificationFeed;
import io.halcyon.sql.notify.NotificationStore;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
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
  private final long id = Randomness.identity();
  private final String shownHost;
  private final ClusterView view = new ClusterView();
  private final Admission admission;
  private final GuardedClock clock;
  private final Readiness readiness;
  private final Deque<Runnable> closers = new ArrayDeque<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private @Nullable ClusterAdmin admin;
  private @Nullable SqlServices sqlServices;
  private @Nullable TransactionStorage sqlStorage;
  private volatile @Nullable WarmUp warmUp;
  private volatile int grpcPort;
  private int httpPort;
  private int postgresPort;

  private Router(RouterConfig config, PhysicalClock machine) {
    this.config = config;
    this.shownHost = config.listen().shownHost();
    this.admission = new Admission(config.admission());
    this.clock = new GuardedClock(machine, ClockConfig.DEFAULT, GuardedClock.STEP_DELAY);
    this.readiness = new Readiness(view, config.contacts(), clock);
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
    Router router = new Router(config, clock);
    boolean started = false;
    try {
      router.open(sockets);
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

  private void open(ChannelFactory<NioSocketChannel> sockets) throws IOException {
    Tls tls =
        config.tls().open("router.tls", Tls::router, List.of(config.listen().host())).orElse(null);
    AddressBook addresses = new AddressBook(Map.of());
    view.onChange(map -> addresses.update(map.state()));
    closers.push(StallMonitor.INSTANCE.retain());
    EventLoops loops = EventLoops.ofServer(tls, addresses, sockets);
    closers.push(loops::close);
    RouterMetrics metrics = new RouterMetrics();
    closers.push(metrics::close);
    Tracing tracing =
        Tracing.open(
            config.traceEndpoint(),
            config.traceSampleRatio(),
            "halcyon-router",
            new HostPort(shownHost, config.listen().grpcPort()).toString());
    closers.push(tracing::close);
    closers.push(CarrierScheduler.watch(loops.next())::close);
    HlcExchange hlc = HlcExchange.of(new HlcClock(clock, ClockConfig.DEFAULT, HlcBound.NONE));
    NodeConnections connections =
        new NodeConnections(view, config.connectionsPerNode(), FrameConfig.DEFAULT, loops, hlc);
    closers.push(connections::close);
    MessageMemoryPool pool = MessageMemoryPool.ofHeap(clock, loops.next());
    RouterGauges.register(metrics, pool);
    Dispatcher dispatcher =
        new Dispatcher(view, connections, pool, loops.next(), clock, config.retry(), metrics);
    dispatcher.setLabels(config.labels());
    ScheduledExecutorService txnTimers = loops.next();
    TxnShardClient shards =
        new TxnShardClient(dispatcher, txnTimers, config.transactions().callTimeout());
    Transactions transactions =
        new Transactions(shards, txnTimers, clock, config.transactions(), metrics.transactions());
    TransactionSessions txnSessions =
        new TransactionSessions(transactions, shards, dispatcher, admission, tracing);
    dispatcher.setBlockerResolver(new IntentResolver(shards));
    // Runs after the server has closed, so that in-flight transactions can still clean up their
    // intents and locks.
    closers.push(() -> transactions.awaitEnd(config.closeGrace()));
    ProgramExecutor programExecutor =
        new ProgramExecutor(transactions, shards, dispatcher, admission, txnTimers);
    KvRequestHandler kvHandler =
        new KvRequestHandler(
            dispatcher,
            new KvPrograms(programExecutor),
            admission,
            transactions.protectedTimestamps(),
            clock,
            config.kv(),
            metrics);
    ClusterEvents events = new ClusterEvents(clock);
    view.onChange(map -> events.onClusterState(map.state()));
    ClusterLink cluster = ClusterLink.start(config.contacts(), view, loops, config.retry(), clock);
    closers.push(cluster::close);
    readiness.start(cluster);
    closers.push(readiness::close);
    metrics.gauge(
        "halcyon.router.clock.step.seconds",
        "How far the wall clock is ahead of the cluster time; 0 while it is followed",
        () -> clock.stepMillis() / 1000.0);
    Watches watches =
        new Watches(
            dispatcher, cluster.shardStreams(), loops::next, config.retry(), config.watch());
    RouterGauges.register(metrics, watches, admission, view);
    RouterGauges.register(metrics, transactions, txnSessions);
    PeerRouters peers = cluster.peerRouters(this::name);
    SerializationFailures failures = new SerializationFailures(clock);
    ClusterIsolation isolation =
        new ClusterIsolation(
            peers, this::shownAddress, config.sql().defaultIsolation().sqlName(), failures::recent);
    Supplier<RouterList> routers =
        () -> cluster.routers(Build.CURRENT.router(id, shownAddress()).build());
    ClusterAdmin operators =
        new ClusterAdmin(view, cluster.nodeAdmin(), clock, () -> isolation.addTo(routers));
    admin = operators;
    BulkAccess bulk = new BulkAccess(dispatcher, clock, config.admission().ingestBytesMax());
    TransactionStorage storage =
        new TransactionStorage(
            transactions,
            shards,
            bulk,
            watches,
            new SqlPlacement(new PlacementRules(operators, view)),
            hlc::hlc);
    sqlStorage = storage;
    DistributedSqlEngine engine =
        engine(
            storage,
            clock,
            new ClusterNotifications(watches, () -> NotificationStore.now(storage)));
    engine.connectSubscriptionsWith(PostgresSource::new);
    operators.reportTableMoves(new TableMoves(engine::moves));
    transactions.enableLargeTransactions(new LargeTransactions(engine.memory().space()));
    Access access = new Access(engine::catalog, clock, tls == null, config.auditAccess());
    if (!access.isOpen()) {
      closers.push(access.startRefreshing(loops.next()));
    }
    EventLoopTimeouts timeouts = new EventLoopTimeouts(loops.next());
    // A listener recognizes its own notifications by this number, so routers must not assign the
    // same numbers.
    AtomicInteger sessions = new AtomicInteger((int) (Randomness.identity() >>> 34));
    StatementLog statements =
        new StatementLog(clock, config.console().slowStatement(), metrics::statement);
    Slots slots = startSlots(engine, storage, watches, operators, timeouts);
    OpenSessions open =
        new OpenSessions(
            clock, timeouts, pool, statements, tracing, this::shownAddress, slots::onSessionEnd);
    KeyNames keyNames = new KeyNames(engine, clock);
    TransactionAdmin transactionAdmin =
        new TransactionAdmin(
            transactions, shards, clock, this::shownAddress, keyNames::ofCachedCatalog);
    SharedSettings settings =
        new SharedSettings(
            view, operators, peers, statements, clock, this::shownAddress, isolation);
    Activity activity = new Activity(statements, transactions.conflicts(), keyNames);
    LocalReports reports = new LocalReports(this::name, startSampler(metrics, tls), activity);
    PeerRequestHandler localHandler =
        new PeerRequestHandler(
            open,
            transactionAdmin,
            statistics(engine, peers),
            settings,
            reports,
            () -> transactions.protectedTimestamps().readers(id));
    SqlServices services =
        new SqlServices(
            engine,
            clock,
            timeouts,
            sessions::incrementAndGet,
            settings,
            access,
            open,
            new ClusterSessions(localHandler, peers, slots),
            PreparedMemory.ofHeap(),
            failures);
    sqlServices = services;
    metrics.gauge(
        "halcyon.router.sql.prepared.bytes",
        "Bytes of prepared statements, portals, large settings and savepoints, estimated",
        services.prepared()::bytes);
    SqlSessions sql = new SqlSessions(config.sql(), services, metrics.sql()::error);
    metrics.sql().watchConnections("grpc", sql::count, config.sql().sessionsMax());
    Feeds feeds =
        new Feeds(
            watches,
            engine,
            storage,
            transactions.protectedTimestamps(),
            access,
            config.watch().feedsMax());
    metrics.gauge("halcyon.router.feeds", "Open change feeds", feeds::count);
    metrics.gauge("halcyon.router.sql.sessions", "Open sessions of SQL over gRPC", sql::count);
    RouterGauges.register(metrics, engine.memory());
    RouterGauges.register(metrics, services, engine, view);
    KvTransactions blocking = new KvTransactions(transactions, shards, admission);
    serve(
        loops,
        new RouterServer.Services(
            kvHandler,
            txnSessions,
            programExecutor,
            blocking,
            new Locks(blocking, watches, clock),
            transactionAdmin,
            new ClusterTransactions(localHandler, peers, transactionAdmin),
            watches,
            feeds,
            operators,
            keyNames,
            sql,
            new Exporter(dispatcher, transactions.protectedTimestamps()),
            new Loader(dispatcher, admission, bulk, clock),
            new TableRestores(storage, engine, operators, view),
            new Erasure.Services(
                operators,
                engine,
                new LeaseErasure(blocking),
                peers.withLocal(localHandler),
                clock),
            hlc,
            tracing,
            access,
            pool,
            MessageMemoryPool.ofTransport(clock, loops.next())));
    cluster.servePeerRequests(name(), localHandler);
    LeaseExpiry expiry = new LeaseExpiry(dispatcher, blocking, clock);
    expiry.start();
    closers.push(expiry::close);
    startProtectedTimestampUpdater(transactions.protectedTimestamps(), operators, metrics, clock);
    if (config.postgres().enabled()) {
      WalSenders senders =
          new WalSenders(
              new WalSenders.Services(slots, engine, timeouts, clock),
              () -> view.current().state().getClusterId());
      servePostgres(
          new PostgresServer.Services(services, senders, tls, metrics.sql()::error), metrics);
    }
    serveHttp(
        metrics,
        new Console(
            operators,
            events,
            activity,
            new ClusterReports(
                () -> view.current().state(), reports, peers, cluster.metricHistories()),
            new SqlReports(services, engine::catalog),
            clock),
        tls,
        access);
    // Closed first: otherwise shutdown would wait out the grace period for a session that waits for
    // its job.
    engine.jobs().start();
    closers.push(engine.jobs()::close);
    engine.spreader().start(operators::colocationLoads);
    closers.push(engine.spreader()::close);
    closers.push(engine::releaseCatalogLease);
  }

  private Slots startSlots(
      DistributedSqlEngine engine,
      TransactionStorage storage,
      Watches watches,
      ClusterAdmin operators,
      EventLoopTimeouts timeouts) {
    SlotProtections protections =
        new SlotProtections(
            () -> view.current().state().getHistory(),
            change ->
                operators.changeHistory(change, config.transactions().callTimeout()).getHistory(),
            clock);
    Slots slots =
        new Slots(
            engine,
            storage,
            watches,
            protections,
            timeouts,
            config.sql().replication().slotLease());
    slots.start();
    closers.push(slots::close);
    return slots;
  }

  private void startProtectedTimestampUpdater(
      ProtectedTimestamps protectedTimestamps,
      ClusterAdmin operators,
      RouterMetrics metrics,
      PhysicalClock clock) {
    ProtectedTimestampUpdater updater =
        new ProtectedTimestampUpdater(
            protectedTimestamps,
            HoldHistoryRequest.newBuilder().setId(id).setHolder(shownAddress()).build(),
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

  private void serve(EventLoops loops, RouterServer.Services services) throws IOException {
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
    closers.push(admission::close);
    closers.push(services.txnSessions()::drain);
    closers.push(services.watches()::close);
    closers.push(services.feeds()::close);
    closers.push(() -> services.sql().close(config.closeGrace()));
    grpcPort = server.port();
    readiness.publishTo(server::serving);
    closers.push(() -> readiness.publishTo(_ -> {}));
  }

  private DistributedSqlEngine engine(
      TransactionStorage storage, PhysicalClock clock, NotificationFeed notifications) {
    SqlConfig sql = config.sql();
    SpreadConfig spread = sql.spread();
    EngineConfig bounds =
        new EngineConfig(
            sql.statementBytesMax(),
            sql.memoryBytesMax(),
            spillDirectory(),
            sql.spillBytesMax(),
            sql.catalogLease(),
            sql.jobLease(),
            new SpreadSettings(
                spread.tableBytes(),
                spread.groupBytes(),
                spread.keyRate(),
                spread.interval(),
                spread.pauseMax()),
            sql.replication().subscriber());
    return new DistributedSqlEngine(storage, bounds, clock, notifications);
  }

  private ClusterStatistics statistics(SqlEngine engine, PeerRouters peers) {
    if (!config.sql().statistics()) {
      engine.counters().disable();
    }
    ClusterStatistics statistics =
        new ClusterStatistics(
            engine.counters(), peers, id, () -> ClusterVersions.of(view.current().state()));
    statistics.start();
    closers.push(statistics::close);
    return statistics;
  }

  private Path spillDirectory() {
    Path directory = config.sql().spillDirectory();
    return directory == null ? SpillSpace.systemDirectory() : directory;
  }

  private MetricSampler startSampler(RouterMetrics metrics, @Nullable Tls tls) {
    ProcessResources process = new ProcessResources(spillDirectory());
    process.register(metrics::gauge, tls, clock);
    MetricSampler sampler = new MetricSampler(process, clock, metrics::sample);
    sampler.start();
    closers.push(sampler::close);
    return sampler;
  }

  private void servePostgres(PostgresServer.Services services, RouterMetrics metrics)
      throws IOException {
    PostgresServer server =
        PostgresServer.start(
            config.postgres(),
            new InetSocketAddress(config.listen().host(), config.listen().postgresPort()),
            services);
    closers.push(() -> server.close(config.closeGrace()));
    closers.push(services.senders()::close);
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
              .guarded(tls, Console.superusers(access));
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
    return new HostPort(config.listen().host(), grpcPort).toString();
  }

  private String shownAddress() {
    return new HostPort(shownHost, grpcPort).toString();
  }

  private RouterName name() {
    return RouterName.newBuilder()
        .setId(id)
        .setAddress(shownAddress())
        .setRelease(Build.CURRENT.label())
        .setOldestLevel(ClusterVersions.BUILD.oldest())
        .setNewestLevel(ClusterVersions.BUILD.newest())
        .build();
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
