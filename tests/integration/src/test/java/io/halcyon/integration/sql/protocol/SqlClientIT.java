package io.halcyon.integration.sql.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlColumn;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlResult;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import io.halcyon.client.SqlSession.Transaction;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.SqlDescribe;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlOpen;
import io.halcyon.proto.v1.SqlParameter;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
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

@Timeout(120)
class SqlClientIT {
  private static EmbeddedCluster cluster;
  private static SqlClient sql;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(3).shards(3).spreadTables().start();
    sql = cluster.client().sql();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void valuesComeBackAsTheyWere() {
    sql.update(
        """
        CREATE TABLE kinds (id int PRIMARY KEY, b boolean, i2 smallint, i8 bigint, r real,
          d double precision, n numeric(20, 4), t text, by bytea, u uuid, da date, ti time,
          ts timestamp, tz timestamptz, j jsonb, a int[])
        """);
    UUID uuid = UUID.randomUUID();
    byte[] bytes = {0, 1, -1, 127};
    Instant moment = Instant.parse("2024-02-29T12:34:56.789012Z");
    long count =
        sql.update(
            "INSERT INTO kinds VALUES ($1,$2,$3,$4,$5,$6,$7,$8,$9,$10,$11,$12,$13,$14,$15,$16)",
            1,
            true,
            (short) -7,
            Long.MIN_VALUE,
            0.1f,
            Double.MAX_VALUE,
            new BigDecimal("12345.6789"),
            "häß'\"\\",
            bytes,
            uuid,
            LocalDate.of(1999, 12, 31),
            LocalTime.of(23, 59, 1),
            LocalDateTime.of(2024, 1, 2, 3, 4, 5, 6000),
            moment,
            "{\"k\": [1, null]}",
            Arrays.asList(1, null, 3));
    assertThat(count).isEqualTo(1);
    sql.update("INSERT INTO kinds (id) VALUES ($1)", 2);

    List<SqlRow> rows = sql.query("SELECT * FROM kinds ORDER BY id");
    SqlRow full = rows.getFirst();
    assertThat(full.getInt("id")).isEqualTo(1);
    assertThat(full.getBoolean("b")).isTrue();
    assertThat(full.getInt("i2")).isEqualTo(-7);
    assertThat(full.getLong("i8")).isEqualTo(Long.MIN_VALUE);
    assertThat(full.getString("r")).isEqualTo("0.1");
    assertThat(full.getDouble("d")).isEqualTo(Double.MAX_VALUE);
    assertThat(full.getBigDecimal("n")).isEqualByComparingTo("12345.6789");
    assertThat(full.getString("t")).isEqualTo("häß'\"\\");
    assertThat(full.getBytes(8)).isEqualTo(bytes);
    assertThat(full.getUuid("u")).isEqualTo(uuid);
    assertThat(full.getLocalDate("da")).isEqualTo(LocalDate.of(1999, 12, 31));
    assertThat(full.getLocalTime("ti")).isEqualTo(LocalTime.of(23, 59, 1));
    assertThat(full.getLocalDateTime("ts")).isEqualTo(LocalDateTime.of(2024, 1, 2, 3, 4, 5, 6000));
    assertThat(full.getInstant("tz")).isEqualTo(moment);
    assertThat(full.getString("j")).isEqualTo("{\"k\": [1, null]}");
    assertThat(full.getString("a")).isEqualTo("{1,NULL,3}");
    SqlRow empty = rows.get(1);
    for (int i = 1; i < empty.columns().size(); i++) {
      assertThat(empty.get(i)).as(empty.columns().get(i).name()).isNull();
    }
    assertThatThrownBy(() -> empty.getLong("i8")).hasMessageContaining("isNull()");
    assertThat(full.columns().get(13))
        .isEqualTo(new SqlColumn("tz", 1184, "timestamp with time zone", -1));
  }

  @Test
  void errorsAreNamedAndThePositionIsInTheText() {
    sql.update("CREATE TABLE uniques (id int PRIMARY KEY, CONSTRAINT positive CHECK (id > 0))");
    sql.update("INSERT INTO uniques VALUES (1)");
    SqlException twice =
        catchThrowableOfType(
            SqlException.class, () -> sql.update("INSERT INTO uniques VALUES ($1)", 1));
    assertThat(twice.sqlState()).isEqualTo("23505");
    assertThat(twice.detail()).hasValue("Key (id)=(1) already exists.");
    assertThat(twice.constraint()).hasValue("uniques_pkey");
    SqlException wrong =
        catchThrowableOfType(SqlException.class, () -> sql.query("SELECT 1 FROM nowhere"));
    assertThat(wrong.sqlState()).isEqualTo("42P01");
    assertThat(wrong.position()).isEqualTo(15);
    SqlException few =
        catchThrowableOfType(SqlException.class, () -> sql.query("SELECT $1::int + $2::int", 1));
    assertThat(few.sqlState()).isEqualTo("08P01");
    assertThat(few.text()).contains("has 2 parameters, but 1 were given");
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
  void aStatementIsCancelledAndTheSessionGoesOn() throws Exception {
    try (SqlSession session = sql.open();
        ExecutorService others = Executors.newSingleThreadExecutor()) {
      Future<List<SqlRow>> running =
          others.submit(
              () -> session.query("SELECT count(*) FROM generate_series(1, 1000000000000)"));
      while (!running.isDone()) {
        session.cancel();
        Thread.onSpinWait();
      }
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
  void rowsAreCopiedInAndOut() throws Exception {
    sql.update("CREATE TABLE copied (id int PRIMARY KEY, t text)");
    var data = new StringBuilder();
    for (int i = 0; i < 20_000; i++) {
      data.append(i).append(",\"text ").append(i).append("\"\n");
    }
    byte[] csv = data.toString().getBytes(StandardCharsets.UTF_8);
    try (SqlSession session = sql.open()) {
      String in = "COPY copied FROM STDIN (FORMAT csv)";
      assertThat(session.copyIn(in, new ByteArrayInputStream(csv))).isEqualTo(20_000);
      var out = new ByteArrayOutputStream();
      String query = "COPY (SELECT * FROM copied ORDER BY id) TO STDOUT (FORMAT csv)";
      assertThat(session.copyOut(query, out)).isEqualTo(20_000);
      assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("0,text 0\n1,text 1\n");
      assertThatThrownBy(() -> session.copyIn(in, new ByteArrayInputStream(csv)))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("23505"));
      assertThatThrownBy(() -> session.copyIn(in, new Failing())).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> session.query(in)).hasMessageContaining("copyIn");
      assertThat(session.query("SELECT count(*) FROM copied").getFirst().getLong(0))
          .isEqualTo(20_000);
    }
  }

  private static final class Failing extends InputStream {
    @Override
    public int read() throws IOException {
      throw new IOException("the disk is gone");
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      throw new IOException("the disk is gone");
    }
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
  void statementsAreDescribed() {
    try (SqlSession session = sql.open()) {
      var info = session.describe("SELECT $1 + 1.5 AS sum, now() AS at WHERE $2");
      assertThat(info.parameterTypes()).containsExactly("numeric", "boolean");
      assertThat(info.columns()).extracting(SqlColumn::name).containsExactly("sum", "at");
      assertThat(info.returnsRows()).isTrue();
    }
  }

  @Test
  void aRowThatNoMessageHoldsIsRefused() {
    try (SqlSession session = sql.open()) {
      assertThatThrownBy(() -> session.query("SELECT repeat('x', 20000000)"))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("54000"));
      assertThat(session.query("SELECT repeat('x', 5000000) AS x").getFirst().getString("x"))
          .hasSize(5_000_000);
    }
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
  void aTransactionThatWasRolledBackDoesNotReturn() {
    assertThatThrownBy(() ->
            sql.transact(session -> {
              try (SqlResult result =
                  session.execute("SELECT repeat('x', 1000) FROM generate_series(1, 100000000)")) {
                return result.next() != null;
              }
            }))
        .isInstanceOf(SqlException.class)
        .hasMessageContaining("57014");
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

  @Test
  void aTableIsCopiedOutAsItIsCopiedIn() throws IOException {
    sql.update(
        "CREATE TABLE twice (a int, b int GENERATED ALWAYS AS (a * 2) STORED); INSERT INTO twice VALUES (1)");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (SqlSession session = sql.open()) {
      session.copyOut("COPY twice TO STDOUT", out);
    }
    assertThat(out.toByteArray()).containsExactly('1', '\n');
  }

  @Test
  void aVolatileDefaultSeesEarlierRowsOrIsRefused() throws IOException {
    sql.update(
        """
        CREATE TABLE bills (id int PRIMARY KEY, n int);
        CREATE FUNCTION next_bill() RETURNS int LANGUAGE sql AS 'SELECT coalesce(max(n), 0) + 1 FROM bills';
        ALTER TABLE bills ALTER n SET DEFAULT next_bill()
        """);
    try (SqlSession session = sql.open()) {
      session.copyIn(
          "COPY bills (id) FROM STDIN", new ByteArrayInputStream(new byte[] {'1', '\n', '2'}));
    }
    assertThat(sql.query("SELECT DISTINCT n FROM bills")).hasSize(2);
    assertThatThrownBy(() ->
            sql.update(
                "MERGE INTO bills USING generate_series(3, 4) g ON id = g WHEN NOT MATCHED THEN INSERT VALUES (g)"))
        .hasMessageContaining("0A000");
  }

  private static void failsWith(String sqlState, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.sqlState()).as(e.text()).isEqualTo(sqlState));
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
    assertThat(hasty.withoutDeadline().query("SELECT pg_sleep(0.4)")).hasSize(1);
  }

  @Test
  void theClientRefusesTextThatSqlCannotHold() {
    for (String bad : List.of("a\0b", "a\uD800", "\uDC00b")) {
      failsWith("22021", () -> sql.query("SELECT '" + bad + "'"));
      failsWith("22021", () -> sql.query("SELECT $1::text", bad));
      failsWith("22021", () -> sql.query("SELECT $1::text[]", List.of(List.of(bad))));
      failsWith("22021", () -> sql.with(SqlOptions.DEFAULT.with("app.x", bad)).query("SELECT 1"));
    }
    byte[] zero = {0};
    assertThat(sql.query("SELECT $1", zero).getFirst().getBytes(0)).isEqualTo(zero);
  }

  @Test
  void theRouterRefusesNulFromAnyClient() throws Exception {
    SqlRequest open = SqlRequest.newBuilder().setOpen(SqlOpen.getDefaultInstance()).build();
    SqlExecute.Builder withParameter =
        SqlExecute.newBuilder()
            .setSql("SELECT $1::text[]")
            .addParameters(SqlParameter.newBuilder().setText("{a\0}"));
    assertThat(
            sqlStates(
                open,
                SqlRequest.newBuilder()
                    .setExecute(SqlExecute.newBuilder().setSql("CREATE TABLE \"a\0\" ()"))
                    .build(),
                SqlRequest.newBuilder()
                    .setDescribe(SqlDescribe.newBuilder().setSql("SELECT '\0'"))
                    .build(),
                SqlRequest.newBuilder().setExecute(withParameter).build()))
        .containsExactly("", "22021", "22021", "22021");
    assertThat(
            sqlStates(
                open.toBuilder().setOpen(SqlOpen.newBuilder().putSettings("a.b", "\0")).build()))
        .containsExactly("22021");
  }

  /// Sends requests without the client's checks, and returns the SQLSTATE that each ends with.
  private static List<String> sqlStates(SqlRequest... requests) throws Exception {
    List<String> states = new ArrayList<>();
    try (EventLoops loops = EventLoops.start(1)) {
      ManagedChannel channel = Channels.open(cluster.routerAddress(), loops);
      try {
        var call = SqlGrpc.newBlockingV2Stub(channel).session();
        for (SqlRequest request : requests) {
          call.write(request.toBuilder().setId(states.size() + 1).build());
          SqlResponse response = call.read();
          while (!response.hasEnd()) {
            response = call.read();
          }
          states.add(response.getEnd().getError().getCode());
        }
      } finally {
        channel.shutdownNow();
      }
    }
    return states;
  }

  @Test
  void theSizeLimitsCountBytesAndAgreeForBothDirections() {
    int limit = 16 << 20;
    try (SqlSession session = sql.open()) {
      String fits = "x".repeat(limit - 100);
      assertThat(fits.equals(session.query("SELECT $1", fits).getFirst().getString(0))).isTrue();
      assertThat(
              session.query(
                  "SELECT repeat('x', n) FROM unnest($1::int[]) n", List.of(200_000, limit - 25)))
          .hasSize(2);
      failsWith("54000", () -> session.query("SELECT repeat('€', $1)", limit / 3 + 1));
      failsWith("54000", () -> session.query("SELECT length($1)", "x".repeat(limit)));
      failsWith("22P02", () -> session.query("SELECT repeat('x', $1)::uuid", limit + 2_000));
      assertThat(session.query("SELECT 1")).hasSize(1);
    }
  }
}
