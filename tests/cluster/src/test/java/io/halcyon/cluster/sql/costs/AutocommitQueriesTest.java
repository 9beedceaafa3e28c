package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.halcyon.cluster.Costs;
import io.halcyon.cluster.Gate;
import io.halcyon.cluster.TestCluster;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.txn.participant.Request;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// Autocommit queries run without a coordinator, and under the same rules as all statements.
@Timeout(240)
@Tag("slow")
class AutocommitQueriesTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static Connection owner;

  @BeforeAll
  static void start() throws Exception {
    owner = CLUSTER.connect();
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
  }

  /// Only a coordinator names its transaction in a read.
  private static boolean isUncoordinated(Request request) {
    return request instanceof Request.Read read && read.reader() == null;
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
    try (Connection alice = CLUSTER.connect(protocol);
        PreparedStatement query =
            alice.prepareStatement("select author from notes where topic = 7")) {
      assertThat(values(query)).containsExactlyInAnyOrder("alice", "bob");
      run(alice, "set role alice");
      Costs.Cost cost =
          CLUSTER.costs().measure(() -> assertThat(values(query)).containsExactly("alice"));
      assertThat(cost.calls()).hasSize(3).allMatch(AutocommitQueriesTest::isUncoordinated);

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
    try (Connection session = CLUSTER.connect();
        PreparedStatement page =
            session.prepareStatement(
                "select code::text from codes where code >= '1298' and code < '13' order by codes.code limit 5");
        PreparedStatement listed =
            session.prepareStatement("select author from notes where topic in (7, 8)")) {
      Costs.Cost cost =
          CLUSTER
              .costs()
              .measure(() -> {
                assertThat(values(page)).containsExactly("1298", "1299", "12\u2003");
                assertThat(values(listed)).containsExactlyInAnyOrder("alice", "bob");
              });
      assertThat(cost.calls()).isNotEmpty().allMatch(AutocommitQueriesTest::isUncoordinated);
    }
  }

  @Test
  void aCancelEndsAQueryThatWaitsForAShard() throws Exception {
    try (Connection session = CLUSTER.connect();
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      try (Gate gate =
          CLUSTER
              .network()
              .holdRequests(call ->
                  call.isOfSession()
                      && call.request()
                          .filter(AutocommitQueriesTest::isUncoordinated)
                          .isPresent())) {
        Future<?> query = thread.submit(() -> rows(session, "select n from counters where id = 1"));
        var _ = gate.next();
        session.unwrap(PGConnection.class).cancelQuery();
        failsWith("57014", query::get);
      }
      assertThat(rows(session, "select n from counters where id = 1")).containsExactly("0");
    }
  }

  @Test
  void aCoordinatorContinuesAtTheSameSnapshot() throws Exception {
    run(owner, "create table many as select generate_series(1, 5000) as n");
    try (Connection session = CLUSTER.connect()) {
      AtomicBoolean first = new AtomicBoolean(true);
      AtomicBoolean updated = new AtomicBoolean();
      AtomicBoolean coordinated = new AtomicBoolean();
      CLUSTER
          .router()
          .process()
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
      CLUSTER.router().process().observe(RequestObserver.NONE);
    }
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
    try (Connection session = CLUSTER.connect()) {
      run(session, "prepare q as table v", "prepare w (int) as insert into calls values ($1)");
      assertThat(rows(session, "execute q")).containsExactly("0");
      run(owner, "create or replace view v as select logged() as n");
      assertThat(rows(session, "execute q")).containsExactly("1");
      run(session, "execute w (2)", "select from calls for update", "select pg_notify('c', 'p')");
      assertThat(rows(session, "select n from calls order by n")).containsExactly("1", "2");
    }
  }
}
