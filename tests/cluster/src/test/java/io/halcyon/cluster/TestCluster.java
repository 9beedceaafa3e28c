package io.halcyon.cluster;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.core.testing.Eventually;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.RouterConfig;
import io.halcyon.rpc.Endpoints;
import io.halcyon.testkit.JdbcSession;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;

/// Production routers and replicas, joined in memory. The package's comment shows how to use it.
///
/// Configure it, and then either [#start] it or register it as a static JUnit extension. Once it
/// has started, it is thread-safe.
public final class TestCluster implements AutoCloseable, BeforeAllCallback, AfterAllCallback {
  private static final AtomicInteger STARTED = new AtomicInteger();

  private final String name = "test-cluster-" + STARTED.incrementAndGet();
  private final int shards;
  private final PendingTasks pending = new PendingTasks();
  private final TestClock clock = new TestClock(pending);
  private final List<TestRouter> routers = new CopyOnWriteArrayList<>();
  private final Deque<AutoCloseable> closers = new ConcurrentLinkedDeque<>();
  private final List<Runnable> postponedWork = new ArrayList<>();
  private UnaryOperator<RouterConfig> routerSettings = UnaryOperator.identity();
  private boolean spreadsTables;
  private boolean grpc;
  private boolean ports;
  private boolean backgroundWork;
  private @Nullable TestNodes nodes;
  private TestRouter.@Nullable Shared shared;
  private @Nullable HalcyonClient client;

  private TestCluster(int shards) {
    this.shards = shards;
  }

  /// Returns a cluster that has not started. Its shards count from 1.
  public static TestCluster ofShards(int shards) {
    return new TestCluster(shards);
  }

  /// Spreads the rows of new tables over all shards. Without it, small tables share one shard.
  public TestCluster spreadTables() {
    spreadsTables = true;
    return this;
  }

  /// Changes the settings of all routers.
  public TestCluster routerSettings(UnaryOperator<RouterConfig> change) {
    routerSettings = change;
    return this;
  }

  /// Lets routers serve gRPC on a loopback port, for [#client].
  public TestCluster withGrpc() {
    grpc = true;
    return this;
  }

  /// Lets routers serve PostgreSQL on a loopback port too, for commands and other programs.
  public TestCluster withPorts() {
    ports = true;
    return withGrpc();
  }

  /// Starts the nodes and one router, and returns when SQL can run.
  public TestCluster start() throws IOException {
    boolean started = false;
    try {
      open();
      started = true;
    } finally {
      if (!started) {
        close();
      }
    }
    return this;
  }

  private void open() throws IOException {
    clock.start();
    closers.push(clock::stop);
    TestNodes opened = new TestNodes(clock, pending);
    nodes = opened;
    closers.push(opened);
    opened.start(name, shards, withoutGroupCommitDelay(ReplicaConfig.DEFAULT), clock);
    onBackgroundWork(opened::startBackgroundWork);
    ControlPlane control = new ControlPlane(opened);
    closers.push(control);
    control.start();
    shared =
        new TestRouter.Shared(
            name,
            clock,
            pending,
            new Network(opened),
            control,
            this::onBackgroundWork,
            grpc,
            ports);
    try (DirectSession session = addRouter().directSession()) {
      if (spreadsTables) {
        session.ok("ALTER SYSTEM SET default_table_placement = spread");
        session.ok("ALTER SYSTEM SET default_key_blocks = off");
      }
    }
  }

  private static ReplicaConfig withoutGroupCommitDelay(ReplicaConfig usual) {
    return new ReplicaConfig(
        usual.entriesInFlightMax(),
        Duration.ZERO,
        usual.entryOpsMax(),
        usual.entryBytesMax(),
        usual.queuedOpsMax(),
        usual.queuedBytesMax(),
        usual.retryWindow(),
        usual.gcWindow(),
        usual.protectionMax(),
        usual.slotBytesMax());
  }

  public TestRouter addRouter() throws IOException {
    return addRouter(UnaryOperator.identity());
  }

  /// Starts another router, and returns when the others can reach it.
  public TestRouter addRouter(UnaryOperator<RouterConfig> change) throws IOException {
    RouterConfig config =
        change
            .apply(routerSettings.apply(RouterConfig.DEFAULT))
            .withContacts(List.of(nodes().view().current().getNodes(0).getRpcAddress()))
            .withListen(new ListenConfig("127.0.0.1", 0, 0, 0));
    TestRouter router = new TestRouter(shared(), routers.size(), config);
    routers.add(router);
    closers.push(router);
    Eventually.holds("the router to be ready", router.process()::ready);
    if (routers.size() > 1) {
      try (DirectSession own = router.directSession();
          DirectSession other =
              routers.stream()
                  .filter(each -> each.process().ready())
                  .findFirst()
                  .orElseThrow()
                  .directSession()) {
        String listed = "SELECT FROM pg_stat_activity WHERE pid = " + own.processId();
        Eventually.holds("the router to be reachable", () -> !other.query(listed).isEmpty());
      }
    }
    return router;
  }

  /// Returns the first router.
  public TestRouter router() {
    return routers.getFirst();
  }

  /// See [TestRouter#jdbcUrl]; this and the next four use the first router.
  public String jdbcUrl(String user) {
    return router().jdbcUrl(user);
  }

  public Connection connect(String... options) throws SQLException {
    return router().connect(options);
  }

  public JdbcSession session() throws SQLException {
    return router().session();
  }

  public DirectSession directSession() {
    return router().directSession();
  }

  public Costs costs() {
    return router().costs();
  }

  /// Returns a Java client of the first router, which the cluster closes. Needs [#withGrpc].
  public synchronized HalcyonClient client() {
    if (!grpc) {
      throw new IllegalStateException("the Java client needs withGrpc()");
    }
    if (client == null) {
      client =
          HalcyonClient.builder()
              .routers(Endpoints.plain(List.of(router().process().grpcAddress())))
              .timeout(Monitors.TIMEOUT)
              .build();
      closers.push(client);
    }
    return client;
  }

  /// Returns the first router's gRPC address as `host:port`. Needs [#withGrpc].
  public String routerAddress() {
    return router().process().grpcAddress();
  }

  /// Needs [#withPorts].
  public String routerPostgresAddress() {
    return router().process().postgresAddress();
  }

  public SqlClient sql() {
    return client().sql();
  }

  public TestClock clock() {
    return clock;
  }

  public Network network() {
    return shared().network();
  }

  public int shards() {
    return shards;
  }

  /// Waits until the nodes and the routers' event loops have nothing to do but wait for time, for a
  /// held message or for a session's thread.
  public void settle() {
    pending.awaitNone();
  }

  /// Returns the node that leads a shard: 1 or 2.
  public int leader(int shard) {
    return nodes().leader(shard);
  }

  /// Transfers a shard's leadership to the other node, with its locks.
  public void moveLeader(int shard) {
    nodes().transfer(shard, leader(shard) % TestNodes.COUNT + 1);
  }

  /// Has the other node win an election, as after a crash of the leader. Its locks are lost.
  public void failOver(int shard) {
    nodes().elect(shard, leader(shard) % TestNodes.COUNT + 1);
  }

  /// Starts the periodic work of all routers, also of later ones: the automatic `ANALYZE`, removal
  /// of dropped data, adoption of jobs, spreading of tables, schedules and expiry of leases.
  public synchronized TestCluster startBackgroundWork() {
    backgroundWork = true;
    postponedWork.forEach(Runnable::run);
    postponedWork.clear();
    return this;
  }

  private synchronized void onBackgroundWork(Runnable start) {
    if (backgroundWork) {
      start.run();
    } else {
      postponedWork.add(start);
    }
  }

  private TestNodes nodes() {
    return Objects.requireNonNull(nodes, "the cluster has not started");
  }

  private TestRouter.Shared shared() {
    return Objects.requireNonNull(shared, "the cluster has not started");
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    if (context.getEnclosingTestClasses().isEmpty()) {
      var _ = start();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (context.getEnclosingTestClasses().isEmpty()) {
      close();
    }
  }

  /// Stops everything and deletes the data.
  ///
  /// @throws AssertionError if a node has failed meanwhile
  @Override
  public void close() {
    clock.resume();
    if (shared != null) {
      shared.network().openGates();
    }
    List<Executable> steps = new ArrayList<>();
    while (!closers.isEmpty()) {
      steps.add(closers.pop()::close);
    }
    Assertions.assertAll(steps);
  }
}
