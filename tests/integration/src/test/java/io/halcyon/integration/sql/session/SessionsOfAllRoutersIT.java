package io.halcyon.integration.sql.session;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RoutersGrpc;
import io.halcyon.proto.v1.AbortTransactionRequest;
import io.halcyon.proto.v1.GetTransactionRequest;
import io.halcyon.proto.v1.ListTransactionsRequest;
import io.halcyon.proto.v1.TransactionsGrpc;
import io.halcyon.proto.v1.TxnEnd;
import io.halcyon.proto.v1.TxnInfo;
import io.halcyon.proto.v1.TxnIsolation;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.pgwire.PostgresConfig;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.QueryExecutorBase;

/// Tests listing, cancelling and terminating one router's sessions from another router
/// (docs/internals/read-write-path.md#router-fan-out).
@Timeout(300)
@Tag("release")
class SessionsOfAllRoutersIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int FAR_CONNECTIONS_MAX = 4;

  private static EmbeddedCluster cluster;
  private static Router far;
  private static EventLoops loops;

  private final List<Connection> connections = new ArrayList<>();
  private Connection operator;

  @BeforeAll
  static void start() throws Exception {
    // Use one node: with several, the leader may change at any time, which loses locks.
    cluster = Halcyon.cluster(1).shards(2).spreadTables().readyWithin(PATIENCE).start();
    far = secondRouter(cluster);
    loops = EventLoops.start(1);
  }

  private static Router secondRouter(EmbeddedCluster of) throws IOException {
    PostgresConfig usual = PostgresConfig.DEFAULT;
    return Router.start(
        RouterConfig.DEFAULT
            .withContacts(nodes(of))
            .withListen(new ListenConfig("127.0.0.1", 0, 0, 0))
            .withPostgres(
                new PostgresConfig(
                    true,
                    FAR_CONNECTIONS_MAX,
                    usual.messageBytesMax(),
                    usual.notificationBytesMax(),
                    usual.startupTimeout(),
                    usual.keepAlive())));
  }

  private static List<String> nodes(EmbeddedCluster of) {
    return of.ports().nodes().stream().map(node -> "127.0.0.1:" + node.rpc()).toList();
  }

  @AfterAll
  static void stop() {
    loops.close();
    far.close();
    cluster.close();
  }

  @BeforeEach
  void theRoutersHearEachOther() throws Exception {
    operator = connect(cluster.routerPostgresAddress(), "halcyon");
    Connection probe = farAway();
    awaitSessions(probe, 2);
    awaitSessions(operator, 2);
    probe.close();
    awaitSessions(operator, 1);
  }

  @AfterEach
  void disconnect() throws SQLException {
    for (Connection connection : connections) {
      connection.close();
    }
  }

  private Connection connect(String address, String user) throws SQLException {
    Connection connection = Jdbc.connect(address, "user=" + user, "ApplicationName=till");
    connections.add(connection);
    return connection;
  }

  private Connection farAway() throws Exception {
    return farAway("halcyon");
  }

  /// Retries the connection, because recently closed sessions may still occupy their slots.
  private Connection farAway(String user) throws Exception {
    Eventually.holds(user + " is admitted", () -> admitted(user));
    return connections.getLast();
  }

  private boolean admitted(String user) throws SQLException {
    try {
      var _ = connect(far.postgresAddress(), user);
      return true;
    } catch (SQLException e) {
      if (!"53300".equals(e.getSQLState())) {
        throw e;
      }
      return false;
    }
  }

  private static int pid(Connection connection) throws SQLException {
    return connection.unwrap(BaseConnection.class).getBackendPID();
  }

  private static void awaitSessions(Connection asker, int count) throws Exception {
    awaitRows(asker, "select count(pid), count(*) from pg_stat_activity", count + "|" + count);
  }

  private static void awaitRows(Connection asker, String sql, String... wanted) throws Exception {
    Eventually.isEqualTo(sql, () -> rows(asker, sql), List.of(wanted));
  }

  private static String about(int pid, String columns) {
    return "select %s from pg_stat_activity where pid = %d".formatted(columns, pid);
  }

  private static <T> Future<T> meanwhile(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofVirtual().start(task);
    return task;
  }

  private Future<List<String>> sleeping(Connection connection) throws Exception {
    Future<List<String>> sleep = meanwhile(() -> rows(connection, "select pg_sleep(600)"));
    awaitRows(operator, about(pid(connection), "state, query"), "active|select pg_sleep(?)");
    return sleep;
  }

  /// Sends a CancelRequest and returns once the router has processed it.
  private static void requestCancel(String address, Connection of, int wrongBy)
      throws IOException, SQLException {
    URI where = URI.create("//" + address);
    try (Socket socket = new Socket(where.getHost(), where.getPort())) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(16);
      out.writeInt(80_877_102);
      out.writeInt(pid(of));
      out.writeInt(secret(of) + wrongBy);
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  /// Reads the cancel key by reflection, because the driver sends it only to the router that issued
  /// it.
  private static int secret(Connection of) throws SQLException {
    try {
      Field key = QueryExecutorBase.class.getDeclaredField("cancelKey");
      key.setAccessible(true);
      return ByteBuffer.wrap((byte[]) key.get(of.unwrap(BaseConnection.class).getQueryExecutor()))
          .getInt();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the driver keeps its cancel key elsewhere", e);
    }
  }

  @Test
  void aCancelRequestFindsItsSessionFromAnyRouter() throws Exception {
    Connection sleeper = farAway();
    Future<?> sleep = sleeping(sleeper);
    requestCancel(cluster.routerPostgresAddress(), sleeper, 1);
    assertThat(rows(operator, about(pid(sleeper), "state"))).containsExactly("active");
    requestCancel(cluster.routerPostgresAddress(), sleeper, 0);
    failsWith("57014", sleep::get);
    assertThat(rows(sleeper, "select 1")).containsExactly("1");
  }

  @Test
  void aCancelRequestIsAcceptedAtTheConnectionLimit() throws Exception {
    Connection sleeper = farAway();
    for (int i = 1; i < FAR_CONNECTIONS_MAX; i++) {
      var _ = farAway();
    }
    assertThat(admitted("halcyon")).isFalse();
    Future<?> sleep = sleeping(sleeper);
    requestCancel(far.postgresAddress(), sleeper, 0);
    failsWith("57014", sleep::get);
  }

  @Test
  void aSessionShowsItsStatementWithoutItsValues() throws Exception {
    Connection other = farAway();
    String shown = about(pid(other), "state, xact_start <= query_start, wait_event, query");
    assertThat(
            rows(
                operator,
                about(pid(other), "datname, usename, application_name, client_addr, router")))
        .containsExactly("halcyon|halcyon|till|127.0.0.1|" + far.grpcAddress());
    run(other, "select 'secret'");
    assertThat(rows(operator, shown)).containsExactly("idle|null|ClientRead|select ?");
    run(other, "begin");
    assertThat(rows(operator, shown)).containsExactly("idle in transaction|t|ClientRead|begin");
    failsWith("22012", () -> run(other, "select 1 / (random() * 0)::int"));
    assertThat(rows(operator, about(pid(other), "state")))
        .containsExactly("idle in transaction (aborted)");
  }

  @Test
  void aBlockingSessionIsFoundAndTerminated() throws Exception {
    run(
        operator,
        "create table stock (id int primary key, n int); insert into stock values (1, 0)");
    Connection holder = farAway();
    Connection waiter = connect(cluster.routerPostgresAddress(), "halcyon");
    run(holder, "begin; select pg_advisory_lock(7); update stock set n = 100 where id = 1");
    Future<List<String>> waiting =
        meanwhile(() -> rows(waiter, "update stock set n = n + 1 where id = 1 returning n"));
    awaitRows(
        operator,
        about(pid(waiter), "wait_event_type, pg_blocking_pids(pid)"),
        "Lock|{" + pid(holder) + "}");

    assertThat(rows(operator, "select pg_terminate_backend(" + pid(holder) + ", 100000)"))
        .containsExactly("t");

    assertThat(rows(operator, "select pg_try_advisory_lock(7)")).containsExactly("t");
    assertThat(waiting.get()).containsExactly("1");
    assertThat(rows(operator, "select pg_terminate_backend(" + pid(holder) + ")"))
        .containsExactly("f");
    failsWith("57P01", () -> run(holder, "commit"));
  }

  @Test
  void ddlIsListedBothAsWaiterAndAsBlocker() throws Exception {
    run(operator, "create table price (id int primary key); create table apart (id int)");
    Connection forgotten = farAway();
    Connection changer = connect(cluster.routerPostgresAddress(), "halcyon");
    run(forgotten, "begin; insert into price values (1)");
    run(farAway(), "begin; insert into apart values (1)");
    Future<?> change =
        meanwhile(() -> {
          run(changer, "begin; alter table price add column cents int");
          return true;
        });
    String waiting = "wait_event, pg_blocking_pids(pid)";
    awaitRows(operator, about(pid(changer), waiting), "relation|{" + pid(forgotten) + "}");
    run(forgotten, "commit");
    change.get();

    Future<List<String>> late =
        meanwhile(() -> rows(forgotten, "insert into price values (2) returning *"));
    awaitRows(operator, about(pid(forgotten), waiting), "relation|{" + pid(changer) + "}");
    run(changer, "commit");
    assertThat(late.get()).containsExactly("2|null");
  }

  @Test
  void aRunningStatementCanBeCancelledOrItsSessionTerminated() throws Exception {
    Connection sleeper = farAway();
    Future<?> sleep = sleeping(sleeper);
    assertThat(rows(operator, "select pg_cancel_backend(" + pid(sleeper) + ")"))
        .containsExactly("t");
    failsWith("57014", sleep::get);
    sleep = sleeping(sleeper);
    run(operator, "select pg_terminate_backend(" + pid(sleeper) + ")");
    failsWith("57P01", sleep::get);
    failsWith("57P01", () -> run(operator, "select pg_terminate_backend(pg_backend_pid())"));
  }

  @Test
  void aSessionEndsEvenIfItsClientDoesNotRead() throws Exception {
    Connection deaf = farAway();
    var _ =
        deaf.unwrap(BaseConnection.class)
            .getCopyAPI()
            .copyOut("copy (select generate_series(1, 2000000000)) to stdout");
    try (SqlSession overGrpc = cluster.client().sql().open()) {
      String pid = overGrpc.query("select pg_backend_pid()::text").getFirst().getString(0);
      var _ = overGrpc.update("begin");
      var _ = overGrpc.execute("select repeat('x', 1000) from generate_series(1, 2000000000)");
      for (String each : List.of(pid, Integer.toString(pid(deaf)))) {
        assertThat(rows(operator, "select pg_terminate_backend(" + each + ", 100000)"))
            .containsExactly("t");
      }
    }
  }

  @Test
  void aSessionOverGrpcIsCancelledAndTimesOutLikeTheOthers() throws Exception {
    Connection asker = farAway();
    try (SqlSession session = cluster.client().sql().open()) {
      String pid = session.query("select pg_backend_pid()::text").getFirst().getString(0);
      Future<?> sleep = meanwhile(() -> session.query("select pg_sleep(600)"));
      awaitRows(asker, about(Integer.parseInt(pid), "state"), "active");
      run(asker, "select pg_cancel_backend(" + pid + ")");
      assertThatThrownBy(sleep::get)
          .hasCauseInstanceOf(SqlException.class)
          .hasMessageContaining("canceling");
      var _ = session.update("set idle_in_transaction_session_timeout = 1; begin");
      Eventually.holds("the session is closed", session::isClosed);
    }
  }

  @Test
  void aUserSeesAndSignalsOnlySessionsOfItsRoles() throws Exception {
    run(operator, "create role ann login; create role bob login; create role boss login superuser");
    Connection ann = connect(cluster.routerPostgresAddress(), "ann");
    int bob = pid(farAway("bob"));
    int boss = pid(farAway("boss"));
    assertThat(rows(ann, about(bob, "usename, state, client_addr, query")))
        .containsExactly("bob|null|null|<insufficient privilege>");
    failsWith("42501", () -> run(ann, "select pg_cancel_backend(" + bob + ")"));
    run(operator, "grant bob, boss to ann");
    failsWith("42501", () -> run(ann, "select pg_terminate_backend(" + boss + ")"));
    assertThat(rows(ann, about(bob, "state, pg_terminate_backend(pid)"))).containsExactly("idle|t");
  }

  @Test
  void predefinedRolesSeeAllSessionsAndSignalAllButThoseOfSuperusers() throws Exception {
    run(operator, "create user watcher in role pg_monitor; create user worker");
    run(operator, "create user stopper in role pg_signal_backend; create user chief superuser");
    Connection watcher = connect(cluster.routerPostgresAddress(), "watcher");
    Connection stopper = connect(cluster.routerPostgresAddress(), "stopper");
    int worker = pid(farAway("worker"));
    int chief = pid(farAway("chief"));
    awaitRows(watcher, about(chief, "state"), "idle");
    failsWith("42501", () -> run(watcher, "select pg_cancel_backend(" + worker + ")"));
    assertThat(rows(stopper, about(worker, "query"))).containsExactly("<insufficient privilege>");
    failsWith("42501", () -> run(stopper, "select pg_terminate_backend(" + chief + ")"));
    assertThat(rows(stopper, "select pg_terminate_backend(" + worker + ")")).containsExactly("t");
  }

  @Test
  void transactionsOfOtherRoutersAreListedShownAndAborted() throws Exception {
    run(operator, "create table read (id int primary key)");
    Connection reader = farAway();
    // The transaction has written nothing, so no shard knows of it.
    run(reader, "begin; table read");
    ManagedChannel channel = Channels.open(cluster.routerAddress(), loops);
    try {
      var desk = TransactionsGrpc.newBlockingStub(channel);
      int pid = pid(reader);
      TxnInfo listed =
          desk
              .listTransactions(ListTransactionsRequest.getDefaultInstance())
              .getTransactionsList()
              .stream()
              .filter(info -> info.getSession() == pid && info.getState() == TxnInfo.State.IDLE)
              // The session's other transactions hold the table's metadata lock.
              .filter(info -> info.getIsolation() == TxnIsolation.SERIALIZABLE)
              .findAny()
              .orElseThrow();
      String name = listed.getTransaction();
      assertThat(
              desk.getTransaction(GetTransactionRequest.newBuilder().setTransaction(name).build())
                  .getInfo()
                  .getRouterAddress())
          .isEqualTo(far.grpcAddress());
      assertThat(
              desk.abortTransaction(
                      AbortTransactionRequest.newBuilder().setTransaction(name).build())
                  .getEnd()
                  .getAbortedBy())
          .isEqualTo(TxnEnd.Cause.OPERATOR);
      assertThatThrownBy(() -> run(reader, "table read")).hasMessageContaining("operator");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aRouterThatKeepsSilentIsNamed() throws Exception {
    ManagedChannel channel = Channels.open(nodes(cluster).getFirst(), loops);
    try {
      var call = channel.newCall(RoutersGrpc.getAttendMethod(), CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      call.sendMessage(
          RelayedAnswer.newBuilder()
              .setRouter(RouterName.newBuilder().setId(1).setAddress("hung:7400"))
              .build());
      awaitRows(
          operator,
          "select backend_type, router from pg_stat_activity where pid is null",
          "no answer|router hung:7400");
      failsWith("57P03", () -> run(operator, "select pg_cancel_backend(0)"));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void routersReachEachOtherWhicheverNodeIsLost() throws Exception {
    try (EmbeddedCluster three = Halcyon.cluster(3).shards(1).readyWithin(PATIENCE).start();
        Router second = secondRouter(three);
        Connection asker = connect(three.routerPostgresAddress(), "halcyon");
        Connection _ = connect(second.postgresAddress(), "halcyon")) {
      for (EmbeddedNode node : three.nodes()) {
        awaitSessions(asker, 2);
        node.stop();
        awaitSessions(asker, 2);
        var _ = node.start();
        three.awaitReady(PATIENCE);
      }
    }
  }

  @Test
  @Tag("environment")
  void clientConnectionsUseTcpKeepalive() throws Exception {
    List<Path> tables = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
    assertThat(tables.stream().allMatch(Files::exists))
        .as("only Linux tells its timers so")
        .isTrue();
    var _ = farAway();
    // Matches the local port, state 01 (established) and timer 02 (keepalive).
    String probed =
        ".*:%04X \\S+ 01 \\S+ 02:.*".formatted(URI.create("//" + far.postgresAddress()).getPort());
    Eventually.holds(
        "a socket with a keepalive timer",
        () ->
            (Files.readString(tables.getFirst()) + Files.readString(tables.getLast()))
                .lines()
                .anyMatch(line -> line.matches(probed)));
  }
}
