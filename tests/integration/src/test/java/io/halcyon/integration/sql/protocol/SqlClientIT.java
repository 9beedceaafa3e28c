package io.halcyon.integration.sql.protocol;

import static io.halcyon.integration.sql.protocol.SqlClientAssertions.failsWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlResult;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.client.SqlSession.Transaction;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The Java client's SQL sessions: transactions, cancellation, timeouts and the pool.
@Timeout(120)
class SqlClientIT {
  private static EmbeddedCluster cluster;
  private static SqlClient sql;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).shards(3).spreadTables().start();
    sql = cluster.client().sql();
    sql.update("CREATE VIEW gate AS SELECT pg_advisory_xact_lock_shared(77)::text");
  }

  /// Runs work whose statement reads the view `gate`, whose lock is held until that statement
  /// waits.
  private static void pastGate(Runnable work) {
    pastGate(work, () -> {});
  }

  private static void pastGate(Runnable work, Runnable meanwhile) {
    try (SqlSession holder = sql.open()) {
      holder.update("BEGIN; SELECT pg_advisory_xact_lock(77)");
      CompletableFuture<Void> done = CompletableFuture.runAsync(work, Thread::startVirtualThread);
      Eventually.holds(
          "the statement to wait",
          () -> done.isDone() || !sql.query("SELECT FROM pg_locks WHERE NOT granted").isEmpty());
      assertThat(done).isNotDone();
      meanwhile.run();
      holder.update("COMMIT");
      done.join();
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aSessionHoldsItsTransaction() {
    sql.update("CREATE TABLE held (id int PRIMARY KEY)");
    try (SqlSession session = sql.open()) {
      session.update("BEGIN");
      assertThat(session.transaction()).isEqualTo(Transaction.OPEN);
      session.update("INSERT INTO held VALUES (1)");
      assertThat(sql.query("SELECT * FROM held")).isEmpty();
      assertThatThrownBy(() -> session.query("SELECT 1 / 0")).isInstanceOf(SqlException.class);
      assertThat(session.transaction()).isEqualTo(Transaction.FAILED);
      assertThatThrownBy(() -> session.query("SELECT 1"))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("25P02"));
      session.update("ROLLBACK");
      assertThat(session.transaction()).isEqualTo(Transaction.NONE);
      session.update("BEGIN; INSERT INTO held VALUES (2); COMMIT");
    }
    assertThat(sql.query("SELECT * FROM held").getFirst().getInt(0)).isEqualTo(2);
  }

  @Test
  void aTextOfSeveralStatementsIsOneTransaction() {
    sql.update("CREATE TABLE several (id int PRIMARY KEY)");
    assertThatThrownBy(
            () -> sql.update("INSERT INTO several VALUES (1); INSERT INTO several VALUES (1)"))
        .isInstanceOf(SqlException.class);
    assertThat(sql.query("SELECT * FROM several")).isEmpty();
    try (SqlSession session = sql.open();
        SqlResult result = session.execute("INSERT INTO several VALUES (3), (4); TABLE several")) {
      assertThat(result.returnsRows()).isFalse();
      assertThat(result.tag()).isEqualTo("INSERT 0 2");
      assertThat(result.nextStatement()).isTrue();
      assertThat(result.toList()).hasSize(2);
      assertThat(result.tag()).isEqualTo("SELECT 2");
      assertThat(result.nextStatement()).isFalse();
    }
  }

  @Test
  void whatIsNotReadIsNotMade() {
    try (SqlSession session = sql.open()) {
      try (SqlResult result =
          session.execute("SELECT n, repeat('x', 1000) FROM generate_series(1, 100000000) n")) {
        for (int i = 1; i <= 5_000; i++) {
          SqlRow row = Objects.requireNonNull(result.next());
          assertThat(row.getLong("n")).isEqualTo(i);
        }
      }
      assertThat(session.query("SELECT 'still here'").getFirst().getString(0))
          .isEqualTo("still here");
    }
  }

  @Test
  void aWriteWhoseResultIsNotReadCompletes() {
    sql.update("CREATE TABLE unread (id int PRIMARY KEY)");
    try (SqlSession session = sql.open()) {
      session.execute("INSERT INTO unread VALUES ($1)", 1).close();
      // Without the write, closing would cancel the sleep. It would never cancel a lock wait.
      session.execute("SELECT 1; INSERT INTO unread VALUES (2); SELECT pg_sleep(0.1)").close();
      var _ = session.execute("WITH w AS (INSERT INTO unread VALUES (3)) SELECT pg_sleep(0.1)");
      SqlResult duplicate = session.execute("INSERT INTO unread VALUES (1)");
      assertThatThrownBy(duplicate::close).hasMessageContaining("duplicate key");
      session.execute("WITH q AS (SELECT pg_sleep(600)) TABLE q;").close();
    }
    var _ = sql.transact(session -> session.execute("INSERT INTO unread VALUES (4)"));
    assertThat(sql.query("SELECT id FROM unread ORDER BY id"))
        .extracting(row -> row.getInt(0))
        .containsExactly(1, 2, 3, 4);
  }

  @Test
  void aQueryWithEffectsCompletesAlthoughItsResultIsNotRead() {
    sql.update(
        """
        CREATE TABLE paid (n int PRIMARY KEY); CREATE SEQUENCE receipts;
        CREATE FUNCTION pay(n int) RETURNS int LANGUAGE plpgsql
          AS $$ BEGIN PERFORM * FROM gate; INSERT INTO paid VALUES (n); RETURN n; END $$;
        CREATE VIEW paying AS SELECT pay(3)
        """);
    try (SqlSession session = sql.open()) {
      pastGate(() -> session.execute("SELECT pay($1)", 1).close());
      pastGate(() -> {
        var _ = session.execute("SELECT pay(2)");
        session.query("SELECT 1");
      });
      pastGate(() -> session.execute("TABLE paying").close());
      session.execute("SELECT nextval('receipts') FROM generate_series(1, 20000)").close();
      assertThat(session.query("SELECT currval('receipts')").getFirst().getLong(0))
          .isEqualTo(20_000);
      failsWith("23505", session.execute("SELECT pay(1)")::close);
      failsWith("42883", session.execute("SELECT pya(1)")::close);
      session.update("BEGIN; INSERT INTO paid VALUES (4)");
      pastGate(() -> session.execute("SELECT pay($1)", 5).close());
      session.update("COMMIT");
    }
    pastGate(() -> {
      try (SqlSession session = sql.open()) {
        var _ = session.execute("SELECT pay(6)");
      }
    });
    assertThat(sql.query("SELECT n FROM paid ORDER BY n"))
        .extracting(row -> row.getInt(0))
        .containsExactly(1, 2, 3, 4, 5, 6);
  }

  @Test
  void aCommitThatRollsBackThrows() {
    sql.update("CREATE TABLE undone (id int)");
    try (SqlSession session = sql.open()) {
      for (String commit : List.of("COMMIT", "end; INSERT INTO undone VALUES (2)")) {
        session.update("BEGIN; INSERT INTO undone VALUES (1)");
        failsWith("22012", () -> session.query("SELECT 1 / 0"));
        assertThatThrownBy(() -> session.update(commit))
            .hasMessageContaining("25P02")
            .cause()
            .hasMessageContaining("22012");
        assertThat(session.transaction()).isEqualTo(Transaction.NONE);
      }
    }
    assertThat(sql.query("TABLE undone")).isEmpty();
  }

  @Test
  void aSessionThatOutlivesItsTransactReachesNoOtherCaller() {
    SqlSession escaped = sql.transact(session -> session);
    sql.transact(session -> {
      assertThatThrownBy(() -> escaped.update("SET application_name = 'escaped'"))
          .isInstanceOf(IllegalStateException.class);
      escaped.close();
      assertThat(escaped.isClosed()).isTrue();
      assertThat(session.isClosed()).isFalse();
      return session.update("SELECT 1");
    });
  }

  @Test
  void aBlockingCallOnTheEventLoopFailsAtOnce() throws Exception {
    try (SqlSession gate = sql.open()) {
      gate.update("SELECT pg_advisory_lock(97)");
      var nested =
          sql.async()
              .query(sql.newRequestId(), "SELECT pg_advisory_xact_lock(97)")
              .thenApply(_ -> sql.query("SELECT 1"));
      gate.update("SELECT pg_advisory_unlock(97)");
      // A thread that waits for the stage itself could run it.
      assertThatThrownBy(nested.copy()::get).hasRootCauseInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void aStatementIsCancelledAndTheSessionGoesOn() throws Exception {
    try (SqlSession session = sql.open();
        ExecutorService others = Executors.newSingleThreadExecutor()) {
      Future<List<SqlRow>> running =
          others.submit(
              () -> session.query("SELECT count(*) FROM generate_series(1, 1000000000000)"));
      Eventually.holds(
          "the statement has ended",
          () -> {
            session.cancel();
            return running.isDone();
          });
      assertThatThrownBy(running::get)
          .cause()
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("57014"));
      session.cancel();
      assertThat(session.query("SELECT 1")).hasSize(1);
    }
  }

  @Test
  void aStatementTimeoutEndsWhatOnlyTheRouterDoes() {
    SqlClient hasty = sql.with(SqlOptions.DEFAULT.withStatementTimeout(Duration.ofMillis(200)));
    assertThatThrownBy(() -> hasty.query("SELECT count(*) FROM generate_series(1, 1000000000000)"))
        .isInstanceOfSatisfying(
            SqlException.class,
            e -> {
              assertThat(e.sqlState()).isEqualTo("57014");
              assertThat(e.text()).contains("statement timeout");
            });
  }

  @Test
  void transactionsThatLoseAreRunAgain() throws Exception {
    sql.update("CREATE TABLE counted (id int PRIMARY KEY, n bigint)");
    sql.update("INSERT INTO counted VALUES (1, 0)");
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      List<Future<?>> all = new ArrayList<>();
      for (int t = 0; t < 4; t++) {
        all.add(
            threads.submit(() -> {
              for (int i = 0; i < 25; i++) {
                long _ =
                    sql.transact(session -> {
                      long n =
                          session
                              .query("SELECT n FROM counted WHERE id = $1", 1)
                              .getFirst()
                              .getLong(0);
                      return session.update("UPDATE counted SET n = $1 WHERE id = 1", n + 1);
                    });
              }
            }));
      }
      for (Future<?> each : all) {
        each.get();
      }
    }
    assertThat(sql.query("SELECT n FROM counted").getFirst().getLong(0)).isEqualTo(100);
  }

  @Test
  void aStatementThatComesAgainSeesTheTableAsItIsNow() {
    sql.update("CREATE TABLE grown (id int PRIMARY KEY)");
    try (SqlSession session = sql.open()) {
      session.update("INSERT INTO grown VALUES ($1)", 1);
      String query = "SELECT * FROM grown WHERE id = $1";
      assertThat(session.query(query, 1).getFirst().columns()).hasSize(1);
      sql.update("ALTER TABLE grown ADD COLUMN more text DEFAULT 'new'");
      assertThat(session.query(query, 1).getFirst().getString("more")).isEqualTo("new");
    }
  }

  @Test
  void aSessionThatBreaksLeavesNothing() {
    sql.update("CREATE TABLE broken (id int PRIMARY KEY, n int)");
    sql.update("INSERT INTO broken VALUES (1, 0)");
    SqlSession session = sql.open();
    session.update("BEGIN");
    session.update("UPDATE broken SET n = 1");
    session.close();
    assertThatThrownBy(() -> session.query("SELECT 1")).isInstanceOf(HalcyonException.class);
    sql.update("UPDATE broken SET n = 2");
    assertThat(sql.query("SELECT n FROM broken").getFirst().getInt(0)).isEqualTo(2);
  }

  @Test
  void anUnknownNameIsRefusedWhileASecondRoleCanLogIn() throws SQLException {
    SqlClient typo = sql.with(new SqlOptions("clrek", "", Map.of()));
    sql.update("CREATE TABLE wages (n int)");
    try (SqlSession early = typo.open()) {
      early.update("CREATE USER clerk");
      try (SqlSession clerk = sql.with(new SqlOptions("clerk", "", Map.of())).open()) {
        failsWith("28000", typo::open);
        failsWith("28000", () -> typo.query(sql.newRequestId(), "TABLE wages"));
        Jdbc.failsWith("28000", () -> Jdbc.connect(cluster, "user=clrek"));

        early.update("DROP USER clerk");
        failsWith("42501", () -> clerk.query("TABLE wages"));
      }
    }
    try (Connection anyone = Jdbc.connect(cluster, "user=clrek")) {
      assertThat(Jdbc.rows(anyone, "TABLE wages")).isEmpty();
    }
  }

  @Test
  void settingsAreTold() {
    sql.update("CREATE DATABASE shop");
    SqlOptions options =
        new SqlOptions("ada", "shop", Map.of("TimeZone", "Asia/Tokyo", "application_name", "it"));
    try (SqlSession session = sql.with(options).open()) {
      assertThat(session.settings()).containsEntry("TimeZone", "Asia/Tokyo");
      SqlRow row =
          session
              .query(
                  "SELECT current_user, current_database() AS db, '2024-01-01 00:00Z'::timestamptz AS t")
              .getFirst();
      assertThat(row.getString(0)).isEqualTo("ada");
      assertThat(row.getString("db")).isEqualTo("shop");
      assertThat(row.getString("t")).isEqualTo("2024-01-01 09:00:00+09");
      session.update("SET TIME ZONE 'UTC'");
      assertThat(session.settings()).containsEntry("TimeZone", "UTC");
    }
    assertThatThrownBy(() -> sql.with(SqlOptions.DEFAULT.with("no_such", "1")).open())
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("42704"));
  }

  @Test
  void nobodyThereIsSaid() {
    try (var client =
        HalcyonClient.builder().addresses("127.0.0.1:1").timeout(Duration.ofSeconds(1)).build()) {
      assertThatThrownBy(() -> client.sql().query("SELECT 1"))
          .isInstanceOfSatisfying(
              HalcyonException.class,
              e -> assertThat(e.failure()).isInstanceOf(Failure.Unavailable.class));
    }
  }

  @Test
  void aQueryThatIsClosedEarlyLeavesItsTransactionIntact() {
    sql.update("CREATE TABLE intact (id int)");
    var _ =
        sql.transact(session -> {
          session.update("INSERT INTO intact VALUES (1)");
          try (SqlResult result =
              session.execute("SELECT repeat('x', 1000) FROM generate_series(1, 100000000)")) {
            return result.next() != null;
          }
        });
    assertThat(sql.query("TABLE intact")).hasSize(1);
  }

  @Test
  void viewsOfAClientShareTheirSessions() {
    assertThat(
            Stream.generate(() -> cluster.client().withTimeout(Duration.ofSeconds(30)).sql())
                .limit(5)
                .map(view -> view.query("SELECT pg_backend_pid()").getFirst().getLong(0))
                .distinct())
        .hasSize(1);
  }

  @Test
  void aQueryThatMayHaveWrittenIsNotRepeated() {
    sql.update(
        """
        CREATE SEQUENCE visits;
        CREATE TABLE visited (n bigint);
        CREATE FUNCTION visit() RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO visited VALUES (nextval('visits'));
          RAISE NOTICE 'written';
          RETURN currval('visits');
        END $$;
        CREATE VIEW visiting AS SELECT visit()
        """);
    assertThat(sql.query("TABLE visiting").getFirst().getLong(0)).isEqualTo(1);

    try (SqlSession session = sql.open()) {
      // Breaks the session between the write and its answer.
      session.onNotice(_ -> Thread.currentThread().interrupt());
      Throwable thrown = catchThrowable(() -> session.query("TABLE visiting"));
      assertThat(Thread.interrupted()).isTrue();
      assertThat(((HalcyonException) thrown).failure()).isInstanceOf(Failure.Ambiguous.class);
    }
  }

  private static Failure failureOf(ThrowingCallable call) {
    return catchThrowableOfType(HalcyonException.class, call).failure();
  }

  private static @Nullable String value(SqlClient client, String query) {
    return client.query(query).getFirst().getString(0);
  }

  @Test
  void theNextCallerOfAPooledSessionFindsItAsItWasOpened() {
    sql.update(
        """
        CREATE ROLE borrower; CREATE SEQUENCE tickets;
        CREATE FUNCTION enter() RETURNS text STABLE LANGUAGE sql
          AS $$ SELECT set_config('app.tenant', 'a', false) || set_config('role', 'borrower', false) $$
        """);
    SqlClient pooled = sql.with(SqlOptions.DEFAULT.with("app.region", "eu"));
    String state =
        """
        SELECT row(pg_backend_pid(), current_user, session_user,
          current_setting('app.tenant', true), current_setting('app.region'),
          current_setting('search_path'), current_setting('default_transaction_read_only'),
          to_regclass('scratch'), (SELECT count(*) FROM pg_prepared_statements),
          (SELECT count(*) FROM pg_cursors),
          (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'))::text
        """;
    String opened = value(pooled, state);

    for (String change :
        List.of(
            "SET ROLE borrower",
            "SET SESSION AUTHORIZATION borrower",
            "SET app.tenant = 'a'; SET app.region = 'us'; SET search_path = nowhere",
            "SET LOCAL app.tenant = 'a'",
            "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY",
            "SELECT enter()",
            "CREATE TEMP TABLE scratch AS SELECT 1 AS n",
            "PREPARE p AS SELECT 1",
            "DECLARE c CURSOR WITH HOLD FOR SELECT 1",
            "SELECT pg_advisory_lock(1), pg_advisory_lock_shared(2)",
            "SELECT nextval('tickets')")) {
      pooled.update(change);
      assertThat(value(pooled, state)).as(change).isEqualTo(opened);
      pooled.transact(session -> session.update(change));
      assertThat(value(pooled, state)).as(change).isEqualTo(opened);
      failsWith("22012", () -> pooled.update("BEGIN; " + change + "; COMMIT; SELECT 1 / 0"));
      assertThat(value(pooled, state)).as(change).isEqualTo(opened);
      failsWith("22012", () -> pooled.transact(each -> each.update(change + "; SELECT 1 / 0")));
      assertThat(value(pooled, state)).as(change).isEqualTo(opened);
    }
    failsWith("55000", () -> pooled.query("SELECT lastval()"));
    failsWith("55000", () -> pooled.query("SELECT currval('tickets')"));
  }

  @Test
  void aCachedPlanDoesNotOutliveTheTemporaryTableOrRoleItWasMadeFor() {
    sql.update(
        "CREATE ROLE outsider; CREATE TABLE shadowed (n int); INSERT INTO shadowed VALUES (1)");
    String query = "SELECT n FROM shadowed WHERE n > $1";
    int temporary =
        sql.transact(session -> {
          session.update("CREATE TEMP TABLE shadowed AS SELECT 2 AS n");
          return session.query(query, 0).getFirst().getInt(0);
        });
    assertThat(temporary).isEqualTo(2);
    assertThat(sql.query(query, 0).getFirst().getInt(0)).isEqualTo(1);
    failsWith(
        "42501",
        () ->
            sql.transact(
                session -> session.update("SET ROLE outsider") + session.update(query, 0)));
    assertThat(sql.query(query, 0)).hasSize(1);
  }

  @Test
  void theNextCallerOfAPooledSessionGetsNoSeededNumbers() {
    String seeded = value(sql, "SELECT random() FROM (SELECT setseed(0.5) OFFSET 0) s");
    sql.query("SELECT setseed(0.5)");

    assertThat(value(sql, "SELECT random()")).isNotEqualTo(seeded);
  }

  @Test
  void aTransactionCannotSpanPooledCalls() {
    sql.update("CREATE TABLE spanned (id int PRIMARY KEY)");
    for (String open :
        List.of(
            "BEGIN",
            "start transaction read only",
            "/* c */ BEGIN; INSERT INTO spanned VALUES (1)",
            "INSERT INTO spanned VALUES (1); BEGIN",
            "BEGIN; COMMIT AND CHAIN; INSERT INTO spanned VALUES (1)")) {
      assertThatThrownBy(() -> sql.update(open))
          .hasMessageContainingAll("25001", "transact(", "open()");
    }
    assertThatThrownBy(() -> sql.query("COMMIT; INSERT INTO spanned VALUES (1)"))
        .hasMessageContainingAll("25P01", "transact(", "open()");
    failsWith("23505", () -> sql.update("BEGIN; INSERT INTO spanned VALUES (1), (1); COMMIT"));

    sql.update("BEGIN; INSERT INTO spanned VALUES (2); COMMIT");
    sql.update("BEGIN; INSERT INTO spanned VALUES (3); ROLLBACK");
    sql.update("SET TRANSACTION ISOLATION LEVEL READ COMMITTED; INSERT INTO spanned VALUES (1)");
    assertThat(value(sql, "SELECT array_agg(id ORDER BY id) FROM spanned")).isEqualTo("{1,2}");
  }

  @Test
  void aBodyThatHasCommittedIsNotRunAgain() {
    sql.update("CREATE TABLE early (n int)");
    String loses = "DO $$ BEGIN RAISE serialization_failure; END $$";
    assertThat(
            failureOf(() ->
                sql.transact(session ->
                    session.update("INSERT INTO early VALUES (1); COMMIT")
                        + session.update(loses))))
        .isInstanceOf(Failure.Ambiguous.class);
    assertThat(sql.query("TABLE early")).hasSize(1);
  }

  @Test
  void aTimeoutThatWasSetCancelsTheStatement() {
    sql.update("CREATE TABLE late (id int PRIMARY KEY)");
    SqlClient hasty = cluster.client().withTimeout(Duration.ofMillis(300)).sql();
    String sleep = "SELECT pg_sleep(1000)";

    assertThat(failureOf(() -> hasty.query(sleep))).isInstanceOf(Failure.DeadlineExceeded.class);
    assertThat(failureOf(() -> hasty.update("INSERT INTO late VALUES (1); " + sleep)))
        .isInstanceOfAny(Failure.DeadlineExceeded.class, Failure.Ambiguous.class);
    assertThat(
            failureOf(() ->
                hasty.transact(
                    each -> each.update("INSERT INTO late VALUES (2)") + each.update(sleep))))
        .isInstanceOf(Failure.DeadlineExceeded.class);

    assertThat(sql.query("TABLE late")).isEmpty();
    String running = "SELECT FROM pg_stat_activity WHERE state = 'active' AND query LIKE $1";
    assertThat(sql.query(running, "%" + sleep)).isEmpty();
    // It outlasts a later call's timeout.
    pastGate(
        () -> assertThat(hasty.withoutDeadline().query("TABLE gate")).hasSize(1),
        () ->
            assertThat(failureOf(() -> hasty.query(sleep)))
                .isInstanceOf(Failure.DeadlineExceeded.class));
  }
}
