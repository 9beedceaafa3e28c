package io.halcyon.integration.sql.costs;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Pages;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.txn.participant.Request;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// Autocommit queries run without a coordinator, and under the same rules as all statements.
@Timeout(240)
class AutocommitQueriesIT {
  private static EmbeddedCluster cluster;
  private static Connection owner;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        Halcyon.cluster(1)
            .shards(3)
            .spreadTables()
            .routerSettings(config ->
                ConfigLoader.of("router", config)
                    .file("test", "router: {transactions: {hold-after: 1s}}")
                    .load()
                    .value())
            .readyWithin(Duration.ofMinutes(2))
            .start();
    owner = Jdbc.connect(cluster);
    run(
        owner,
        """
        create role alice;
        create table notes (id int primary key, author text, topic int);
        create index on notes (topic) with (local);
        insert into notes values (1, 'alice', 7), (2, 'bob', 7);
        alter table notes enable row level security;
        create policy own on notes using (author = current_user);
        create table counters (id int primary key, n int);
        insert into counters values (1, 0), (2, 0), (3, 0)
        """);
  }

  @AfterAll
  static void stop() throws SQLException {
    owner.close();
    cluster.close();
  }

  /// Only a coordinator names its transaction in a read.
  private static boolean isUncoordinated(Request request) {
    return request instanceof Request.Read read && read.reader() == null;
  }

  /// Runs an action on the session's thread, just before its next read without a coordinator.
  private static void beforeNextRead(Costs.Work action) {
    cluster
        .router()
        .observe(request -> {
          if (isUncoordinated(request)) {
            cluster.router().observe(RequestObserver.NONE);
            assertThatCode(action::run).doesNotThrowAnyException();
          }
          return _ -> {};
        });
  }

  private static List<String> values(PreparedStatement query) throws SQLException {
    List<String> values = new ArrayList<>();
    try (ResultSet rows = query.executeQuery()) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  @ParameterizedTest
  @ValueSource(strings = {"prepareThreshold=1", "preferQueryMode=simple"})
  void privilegesAndRowSecurityApply(String protocol) throws Exception {
    run(owner, "grant select on notes to alice");
    try (Connection alice = Jdbc.connect(cluster, protocol);
        Costs costs = Costs.of(cluster);
        PreparedStatement query =
            alice.prepareStatement("select author from notes where topic = 7")) {
      assertThat(values(query)).containsExactlyInAnyOrder("alice", "bob");
      run(alice, "set role alice");
      Costs.Cost cost = costs.least(() -> assertThat(values(query)).containsExactly("alice"));
      assertThat(cost.calls()).hasSize(3).allMatch(AutocommitQueriesIT::isUncoordinated);

      run(owner, "revoke select on notes from alice");
      failsWith("42501", () -> values(query));

      run(owner, "grant select (author, topic) on notes to alice");
      assertThat(values(query)).containsExactly("alice");
      run(owner, "revoke select (topic) on notes from alice");
      failsWith("42501", () -> values(query));
    }
  }

  @Test
  void severalRangesNeedNoCoordinator() throws Exception {
    run(
        owner,
        """
        create table codes (code char(10) primary key);
        insert into codes select generate_series(1000, 1300);
        insert into codes values (E'12\\u2003'), (E'129\\t')
        """);
    try (Connection session = Jdbc.connect(cluster);
        Costs costs = Costs.of(cluster);
        PreparedStatement page =
            session.prepareStatement(
                "select code::text from codes where code >= '1298' and code < '13' order by codes.code limit 5");
        PreparedStatement listed =
            session.prepareStatement("select author from notes where topic in (7, 8)")) {
      Costs.Cost cost =
          costs.least(() -> {
            assertThat(values(page)).containsExactly("1298", "1299", "12\u2003");
            assertThat(values(listed)).containsExactlyInAnyOrder("alice", "bob");
          });
      assertThat(cost.calls()).isNotEmpty().allMatch(AutocommitQueriesIT::isUncoordinated);
    }
  }

  @Test
  void aCancelEndsAQueryThatWaitsForAShard() throws Exception {
    try (Connection session = Jdbc.connect(cluster);
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      CountDownLatch sent = new CountDownLatch(1);
      beforeNextRead(() -> {
        cluster.node(1).pause();
        sent.countDown();
      });
      try {
        Future<?> query = thread.submit(() -> rows(session, "select n from counters where id = 1"));
        sent.await();
        session.unwrap(PGConnection.class).cancelQuery();
        failsWith("57014", query::get);
      } finally {
        cluster.node(1).resume();
      }
      assertThat(rows(session, "select n from counters where id = 1")).containsExactly("0");
    }
  }

  @Test
  void aCoordinatorContinuesAtTheSameSnapshot() throws Exception {
    run(owner, "create table many as select generate_series(1, 5000) as n");
    try (Connection session = Jdbc.connect(cluster)) {
      AtomicBoolean first = new AtomicBoolean(true);
      AtomicBoolean updated = new AtomicBoolean();
      AtomicBoolean coordinated = new AtomicBoolean();
      cluster
          .router()
          .observe(request ->
              response -> {
                if (isUncoordinated(request) && first.getAndSet(false)) {
                  assertThatCode(
                          () -> run(owner, "update counters set n = n + 1 where id in (2, 3)"))
                      .doesNotThrowAnyException();
                  updated.set(true);
                } else if (updated.get()
                    && request instanceof Request.Read
                    && !isUncoordinated(request)) {
                  coordinated.set(true);
                }
              });
      // Pushdown needs a coordinator. The update comes before the snapshot only if the first read
      // is that of the catalog.
      assertThat(
              rows(
                  session,
                  """
                  select (select n from counters where id = 2), (select count(*) from many),
                    (select n from counters where id = 3)
                  """))
          .singleElement()
          .isIn("0|5000|0", "1|5000|1");
      assertThat(coordinated).isTrue();
    } finally {
      cluster.router().observe(RequestObserver.NONE);
    }
  }

  @Test
  void theSnapshotOfALongQueryIsProtected() throws Exception {
    AtomicBoolean first = new AtomicBoolean(true);
    cluster
        .router()
        .observe(request -> {
          if (isUncoordinated(request) && request.latest() != 0 && first.getAndSet(false)) {
            assertThatCode(AutocommitQueriesIT::awaitProtectedSnapshot).doesNotThrowAnyException();
          }
          return _ -> {};
        });
    try {
      while (first.get()) {
        assertThat(
                rows(
                    owner,
                    "select (select n from counters where id = 1), (select topic from notes where id = 1), (select author from notes where id = 2)"))
            .containsExactly("0|7|bob");
      }
    } finally {
      cluster.router().observe(RequestObserver.NONE);
    }
  }

  private static void awaitProtectedSnapshot() {
    Eventually.holds(
        "the router protects a snapshot",
        () ->
            Pages.get(cluster.routerHttpAddress(), "/metrics")
                .body()
                .lines()
                .anyMatch(line -> line.matches("halcyon_router_oldest_read_seconds\\S* [1-9].*")));
  }

  @Test
  void aPreparedQueryMayLaterBecomeAWrite() throws Exception {
    run(
        owner,
        """
        create table calls (n int);
        create function logged() returns int language sql as 'insert into calls values (1) returning n';
        create view v as select n from counters where id = 1
        """);
    try (Connection session = Jdbc.connect(cluster)) {
      run(session, "prepare q as table v", "prepare w (int) as insert into calls values ($1)");
      assertThat(rows(session, "execute q")).containsExactly("0");
      run(owner, "create or replace view v as select logged() as n");
      assertThat(rows(session, "execute q")).containsExactly("1");
      run(session, "execute w (2)", "select from calls for update", "select pg_notify('c', 'p')");
      assertThat(rows(session, "select n from calls order by n")).containsExactly("1", "2");
    }
  }
}
