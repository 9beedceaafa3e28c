package io.halcyon.integration.sql.protocol;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.ListenEvent;
import io.halcyon.client.Listening;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlListener;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/// What SQL clients see while the router and the nodes restart.
@Timeout(600)
class ClientFailoverIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final String SCHEMA =
      """
      create extension ltree; create extension unaccent;
      create type spot as (x int, note text);
      create type span as range (subtype = float8);
      create function beside(a spot, x int) returns boolean immutable return abs((a).x - x) = 1;
      create operator <~> (leftarg = spot, rightarg = int, function = beside);
      create text search configuration plain (copy = simple);
      alter text search configuration plain alter mapping for word with unaccent, simple;
      create table visits (
        s spot primary key, r span, path ltree, price money, tx bigint unique default txid_current());
      create index paths on visits using gist (path);
      create index words on visits using gin (to_tsvector('plain', (s).note))\
      """;

  private static EmbeddedCluster cluster;
  private static Router second;
  private static SqlClient sql;

  @BeforeAll
  static void start() throws IOException {
    cluster =
        Halcyon.cluster(3)
            .shards(2)
            .routerSettings(config ->
                ConfigLoader.of("router", config)
                    .file("test", "router: {close-grace: 2m}")
                    .load()
                    .value())
            .spreadTables()
            .readyWithin(PATIENCE)
            .start();
    sql = cluster.client().withTimeout(PATIENCE).sql();
    second =
        Router.start(
            RouterConfig.DEFAULT
                .withContacts(
                    cluster.nodes().stream().map(node -> node.config().rpcListen()).toList())
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
  }

  @AfterAll
  static void stop() {
    second.close();
    cluster.close();
  }

  @BeforeEach
  void awaitReady() {
    cluster.awaitReady(PATIENCE);
  }

  private static String payload(SqlListener listener) {
    return ((ListenEvent.Notification) listener.poll(PATIENCE).orElseThrow()).payload();
  }

  private static void notify(String channel, String payload) {
    sql.query("SELECT pg_notify($1, $2)", channel, payload);
  }

  @Test
  void aLostRouterIsAGapAfterWhichNothingIsMissed() throws Exception {
    BlockingQueue<ListenEvent> handled = new LinkedBlockingQueue<>();
    try (SqlListener listener = sql.listen("b");
        Listening _ = sql.async().listen(handled::add, "b").get()) {
      notify("b", "before");
      assertThat(payload(listener)).isEqualTo("before");
      assertThat(handled.poll(2, TimeUnit.MINUTES)).isInstanceOf(ListenEvent.Notification.class);

      cluster.stopRouter();
      cluster.startRouter();

      assertThat(listener.poll(PATIENCE)).containsInstanceOf(ListenEvent.Gap.class);
      assertThat(handled.poll(2, TimeUnit.MINUTES)).isInstanceOf(ListenEvent.Gap.class);
      notify("b", "after");
      assertThat(payload(listener)).isEqualTo("after");
      assertThat(handled.poll(2, TimeUnit.MINUTES)).isInstanceOf(ListenEvent.Notification.class);
    }
  }

  /// The first half of the calls is in flight when the router begins to stop. The rest comes later.
  @Test
  void writesWithRequestIdsOutliveTheRouter() throws Exception {
    sql.update("CREATE TABLE payments (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), n int)");
    List<CompletableFuture<Long>> calls = new ArrayList<>();
    try (ExecutorService thread = Executors.newSingleThreadExecutor();
        Connection gate = Jdbc.connect(second.postgresAddress());
        Connection idle = Jdbc.connect(cluster)) {
      run(gate, "SELECT pg_advisory_lock(1)");
      IntStream.range(0, 50).forEach(n -> calls.add(pay(n)));
      Eventually.holds(
          "a write waits", () -> !rows(gate, "SELECT FROM pg_locks WHERE NOT granted").isEmpty());
      Future<?> stopping = thread.submit(cluster::stopRouter);
      failsWith("57P01", () -> idle.unwrap(PGConnection.class).getNotifications(0));
      IntStream.range(50, 100).forEach(n -> calls.add(pay(n)));
      run(gate, "SELECT pg_advisory_unlock(1)");
      stopping.get();
    }
    cluster.startRouter();
    assertThat(calls).allSatisfy(call -> assertThat(call.join()).isEqualTo(1));
    assertThat(sql.query("SELECT n FROM payments ORDER BY n"))
        .extracting(row -> row.getInt(0))
        .isEqualTo(IntStream.range(0, 100).boxed().toList());
  }

  private static CompletableFuture<Long> pay(int n) {
    return sql.async()
        .update(
            sql.newRequestId(),
            "INSERT INTO payments (n) SELECT $1 FROM pg_advisory_xact_lock_shared(1)",
            n);
  }

  @Test
  void theClientsCallsOutlastRestartsAndTakeEffectOnce() throws Exception {
    sql.update("create table t (who int primary key, n int)");
    var _ = sql.update("insert into t select generate_series(0, 5), 0");
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    AtomicBoolean enough = new AtomicBoolean();
    Semaphore progress = new Semaphore(0);
    List<Future<Long>> counts = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      String add = "update t set n = n + 1 where who = " + i;
      boolean inBlock = i % 2 == 0;
      counts.add(
          threads.submit(() -> {
            long count = 0;
            while (!enough.get()) {
              count += inBlock ? sql.transact(session -> session.update(add)) : sql.update(add);
              progress.release();
            }
            return count;
          }));
    }
    try (threads;
        AutoCloseable _ = () -> enough.set(true)) {
      for (int restart = 0; restart < 3; restart++) {
        var _ = progress.drainPermits();
        assertThat(progress.tryAcquire(50, PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        cluster.stopRouter();
        cluster.startRouter();
      }
    }
    for (int i = 0; i < counts.size(); i++) {
      long told = counts.get(i).get();
      assertThat(sql.query("select n from t where who = $1", i).getFirst().getLong(0))
          .isEqualTo(told);
    }
  }

  @Test
  void extendedTypesTheirIndexesAndTheOrderOfTransactionIdsSurvive() throws IOException {

    sql.update(SCHEMA);
    visit(0);
    for (EmbeddedNode node : cluster.nodes()) {
      node.kill();
      visit(node.number());
      node.start();
      cluster.awaitReady(PATIENCE);
    }
    cluster.stopRouter();
    cluster.startRouter();
    cluster.awaitReady(PATIENCE);
    visit(4);

    assertThat(sql.query("select (s).x from visits order by tx"))
        .extracting(row -> row.getLong(0))
        .containsExactly(0L, 1L, 2L, 3L, 4L);
    assertThat(
            sql.query(
                """
                select concat_ws(' ', s, r, path, price) from visits
                where s <~> 2 and path <@ 'top' and to_tsvector('plain', (s).note) @@ 'cafe' order by s\
                """))
        .extracting(row -> row.getString(0))
        .containsExactly("(1,Café) [1,1.5) top.n1 $1.00", "(3,Café) [3,3.5) top.n3 $3.00");
    sql.query(
        "select bt_index_check(indexrelid) from pg_index where indrelid = 'visits'::regclass");
  }

  private static void visit(int x) {
    sql.update(
        "insert into visits values ('(%1$d,Café)', span(%1$d, %1$d.5), 'top.n%1$d', %1$d)"
            .formatted(x));
  }

  @Test
  void noNotificationIsLostOrDuplicatedWhenNodesFail() throws Exception {
    AtomicBoolean enough = new AtomicBoolean();
    ConcurrentSkipListSet<Integer> acknowledged = new ConcurrentSkipListSet<>();
    try (Connection listener = Jdbc.connect(second.postgresAddress());
        ExecutorService thread = Executors.newSingleThreadExecutor();
        AutoCloseable _ = () -> enough.set(true)) {
      run(listener, "listen numbers");
      Future<?> notifying = thread.submit(() -> count(enough, acknowledged));
      for (int node = 1; node <= 3; node++) {
        cluster.node(node).kill();
        int before = acknowledged.size();
        Eventually.holds(
            "20 more notifications",
            PATIENCE,
            () -> {
              assertThat(notifying.isDone()).isFalse();
              return acknowledged.size() >= before + 20;
            });
        cluster.node(node).start();
        cluster.awaitReady(PATIENCE);
      }
      enough.set(true);
      notifying.get();
      List<Integer> numbers =
          heard(listener, "-1").stream().map(Integer::valueOf).filter(i -> i > 0).toList();
      assertThat(numbers).isSorted().doesNotHaveDuplicates().containsAll(acknowledged);
    }
  }

  /// Notifies one number after another, and -1 at the end. Of one that fails it is not known
  /// whether it has been notified.
  private static void count(AtomicBoolean enough, ConcurrentSkipListSet<Integer> acknowledged) {
    Stream.iterate(1, i -> i + 1)
        .takeWhile(_ -> !enough.get())
        .forEach(i -> {
          if (notified(i)) {
            acknowledged.add(i);
          }
        });
    Eventually.holds("the last notification is sent", PATIENCE, () -> notified(-1));
  }

  private static boolean notified(int number) {
    try (Connection notifier = Jdbc.connect(cluster)) {
      run(notifier, "select pg_notify('numbers', '" + number + "')");
      return true;
    } catch (SQLException e) {
      return false;
    }
  }

  /// Waits, without saying anything, until a payload has come; returns all until then.
  private static List<String> heard(Connection connection, String last) throws SQLException {
    PGConnection listening = connection.unwrap(PGConnection.class);
    long end = SystemClock.INSTANCE.monotonicNanos() + PATIENCE.toNanos();
    List<String> payloads = new ArrayList<>();
    while (!payloads.contains(last)) {
      assertThat(SystemClock.INSTANCE.monotonicNanos()).as("heard %s", payloads).isLessThan(end);
      for (PGNotification notification : orNone(listening.getNotifications(1_000))) {
        payloads.add(notification.getParameter());
      }
    }
    return payloads;
  }

  private static PGNotification[] orNone(PGNotification[] notifications) {
    return notifications == null ? new PGNotification[0] : notifications;
  }
}
