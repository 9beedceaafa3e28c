package io.halcyon.integration.sql.protocol;

import static io.halcyon.testkit.SqlCaller.batch;
import static io.halcyon.testkit.SqlCaller.detail;
import static io.halcyon.testkit.SqlCaller.request;
import static io.halcyon.testkit.SqlCaller.sqlValues;
import static io.halcyon.testkit.SqlCaller.statement;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.stub.BlockingClientCall;
import io.halcyon.client.SqlListener;
import io.halcyon.client.SqlSession;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.RequestId;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlOpen;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.proto.v1.SqlResult;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.SqlCaller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Unary SQL calls and the notifications of session streams, through the generated stubs and with
/// logins.
@Timeout(120)
class UnarySqlIT {
  private static EmbeddedCluster cluster;
  private static SqlCaller admin;

  @BeforeAll
  static void start() throws IOException {
    cluster = Halcyon.cluster(1).shards(2).tls().start();
    admin = new SqlCaller(cluster.routerAddress(), cluster.endpoints().tls());
  }

  @AfterAll
  static void stop() {
    admin.close();
    cluster.close();
  }

  private static SqlCaller login(String user, String password) throws IOException {
    Path authority = Objects.requireNonNull(cluster.endpoints().tls()).files().authorities();
    return new SqlCaller(
        cluster.routerAddress(),
        Tls.client(PemFiles.trusting(authority), new Login(user, password)));
  }

  @Test
  void valuesComeBackTyped() {
    admin.run(
        "CREATE TABLE kinds (i bigint PRIMARY KEY, r float8, b bool, t text, y bytea, n numeric,"
            + " z int, w int)");
    byte[] bytes = {0, -1};
    var inserted =
        request(
            "INSERT INTO kinds VALUES ($1, $2, $3, $4, $5, $6, $7, $8)",
            Long.MIN_VALUE,
            0.1,
            false,
            "",
            bytes,
            "1.50",
            null,
            7.0);
    assertThat(admin.call(inserted).getResultsList())
        .containsExactly(SqlResult.newBuilder().setTag("INSERT 0 1").setRowCount(1).build());

    SqlResult result = admin.call(request("TABLE kinds")).getResults(0);
    assertThat(result.getRows(0).getValuesList())
        .isEqualTo(sqlValues(Long.MIN_VALUE, 0.1, false, "", bytes, "1.50", null, 7));
    assertThat(result.getColumns(5).getName()).isEqualTo("n");
    assertThat(result.getColumns(5).getType().getName()).isEqualTo("numeric");
    assertThat(
            admin
                .call(request("SELECT $1::float8, $2::float8", -0.0, Double.NaN))
                .getResults(0)
                .getRows(0)
                .getValuesList())
        .isEqualTo(sqlValues(-0.0, Double.NaN));

    SqlResult many =
        admin
            .call(request("SELECT nullif(i % 9, 0) FROM generate_series(0, $1::int) i", 99_999))
            .getResults(0);
    assertThat(many.getRowCount()).isEqualTo(100_000);
    assertThat(many.getRowsList().stream().map(row -> row.getValues(0)).toList())
        .isEqualTo(
            sqlValues(
                IntStream.range(0, 100_000).mapToObj(i -> i % 9 == 0 ? null : i % 9).toArray()));
  }

  @Test
  void anErrorIsAStatusWithItsSqlState() {
    admin.run("CREATE TABLE once (k text PRIMARY KEY)", "INSERT INTO once VALUES ('a')");

    var duplicate = admin.fails("23505", request("INSERT INTO once VALUES ($1)", "a"));
    assertThat(duplicate.getStatus().getCode()).isEqualTo(Status.Code.ALREADY_EXISTS);
    assertThat(duplicate.getStatus().getDescription()).startsWith("23505: duplicate key");
    assertThat(detail(duplicate).getConstraint()).isEqualTo("once_pkey");
    assertThat(detail(admin.fails("42601", request("SELECT 1 FORM x y"))).getPosition())
        .isPositive();
    admin.fails("08P01", request("SELECT $1, $2", 1));
    admin.fails("3D000", request("SELECT 1").setDatabase("absent"));
    admin.fails("22023", request("SELECT 1").putSettings("TimeZone", "Nowhere/Town"));
    admin.fails("22021", request("SELECT '\0'"));
    admin.fails("42601", request(""));
    admin.fails("42601", request("SELECT 1; SELECT 2"));
    for (String sql :
        List.of("BEGIN", "COMMIT", "COPY once TO STDOUT", "LISTEN a", "SET a.b = 1")) {
      admin.fails("0A000", request(sql));
    }
    // The trailers stay within the 8 KiB that the channel accepts.
    admin.fails(
        "P0001",
        request(
            "DO $$ DECLARE t text = repeat('€', 9999); BEGIN RAISE USING MESSAGE = t, DETAIL = t,"
                + " HINT = t, TABLE = t, COLUMN = t, SCHEMA = t, CONSTRAINT = t, DATATYPE = t; END $$"));
  }

  @Test
  void aBatchIsOneTransaction() {
    admin.run("CREATE TABLE items (k int PRIMARY KEY, v text)");
    var inserts = request("INSERT INTO items VALUES ($1, $2) RETURNING k");
    for (int k = 0; k < 2_500; k++) {
      inserts.addBatch(statement("", k, k % 2 == 0 ? null : "odd"));
    }
    inserts.addBatch(statement("SELECT count(v) FROM items"));

    var duplicate = admin.fails("23505", inserts.clone().setBatch(1_700, statement("", 5, "x")));
    assertThat(detail(duplicate).getStatement()).isEqualTo(1_701);
    var refused = admin.fails("0A000", inserts.clone().addBatch(statement("COMMIT")));
    assertThat(detail(refused).getStatement()).isEqualTo(2_502);
    admin.fails("22023", inserts.clone().addAllParameters(sqlValues(1)));
    assertThat(admin.value("SELECT count(*) FROM items")).isEqualTo("0");

    assertThat(
            admin.call(inserts).getResultsList().stream()
                .map(result -> result.getRows(0).getValues(0).getInteger())
                .toList())
        .isEqualTo(
            LongStream.concat(LongStream.range(0, 2_500), LongStream.of(1_250)).boxed().toList());
  }

  @Test
  void aResponseThatIsTooLargeCommitsNothing() {
    admin.run(
        "CREATE TABLE wide (k int PRIMARY KEY)",
        "INSERT INTO wide SELECT generate_series(1, 50)",
        "CREATE FUNCTION take() RETURNS SETOF int LANGUAGE sql AS 'DELETE FROM wide RETURNING k'");

    admin.fails("54000", request("SELECT generate_series(1, 1000000000)"));
    admin.fails("54000", request("DELETE FROM wide RETURNING repeat('x', 100000)"));
    admin.fails("54000", request("SELECT repeat('x', 100000) FROM take()"));

    assertThat(
            admin
                .call(request("SELECT repeat('x', 80000) FROM take()"))
                .getResults(0)
                .getRowCount())
        .isEqualTo(50);
    assertThat(admin.value("SELECT count(*) FROM wide")).isEqualTo("0");
  }

  @Test
  void aProcedureMayCommitAndSendsItsNotices() {
    admin.run(
        "CREATE TABLE steps (k int)",
        """
        CREATE PROCEDURE step(INOUT n int) LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO steps VALUES (n); COMMIT; RAISE NOTICE 'step %', n; n = n + 1; END $$
        """);

    SqlExecuteResponse response = admin.call(request("CALL step($1)", 4));

    assertThat(response.getResults(0).getRows(0).getValuesList()).isEqualTo(sqlValues(5));
    assertThat(response.getNotices(0).getMessage().getMessage()).isEqualTo("step 4");
  }

  @Test
  void aDeadlineOrACancelEndsTheStatement() {
    admin.run("CREATE TABLE slow (k int)");
    String sql = "INSERT INTO slow SELECT 1 FROM pg_sleep(600)";
    String running = " FROM pg_stat_activity WHERE query LIKE 'INSERT INTO slow%'";
    var stub = SqlGrpc.newFutureStub(admin.channel());

    var cancelled = stub.execute(request(sql).build());
    Eventually.isEqualTo("running calls", () -> admin.value("SELECT count(*)" + running), "1");
    cancelled.cancel(true);
    Eventually.isEqualTo("running calls", () -> admin.value("SELECT count(*)" + running), "0");

    var late = stub.withDeadlineAfter(Duration.ofMillis(300)).execute(request(sql).build());
    assertThatThrownBy(late::get).hasMessageContaining("DEADLINE_EXCEEDED");
    Eventually.isEqualTo("running calls", () -> admin.value("SELECT count(*)" + running), "0");

    var terminated = stub.execute(request(sql).build());
    Eventually.isEqualTo("running calls", () -> admin.value("SELECT count(*)" + running), "1");
    admin.run("SELECT pg_terminate_backend(pid)" + running);
    assertThatThrownBy(terminated::get).hasMessageContaining("ABORTED: 57P01");

    assertThat(admin.fails("57014", request(sql).putSettings("statement_timeout", "20")))
        .hasMessageStartingWith("DEADLINE_EXCEEDED");
    assertThat(admin.value("SELECT count(*) FROM slow")).isEqualTo("0");
  }

  /// Istio retries `UNAVAILABLE` and `CANCELLED` by default.
  @Test
  void anErrorAfterACommitHasNoStatusThatProxiesRetry() {
    admin.run("CREATE TABLE payouts (n int)");
    String payout = "DO $$ BEGIN INSERT INTO payouts VALUES (1); COMMIT; %s; END $$";
    String unavailable = "RAISE SQLSTATE '57P03'";

    assertThat(admin.fails("57P03", request(payout.formatted(unavailable))))
        .hasMessageStartingWith("UNKNOWN");
    assertThat(
            admin.fails(
                "57P01",
                request(
                    payout.formatted(
                        "PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(600)"))))
        .hasMessageStartingWith("UNKNOWN");
    assertThat(admin.value("SELECT count(*) FROM payouts")).isEqualTo("2");

    var inBlock = batch(statement("DO $$ BEGIN %s; END $$".formatted(unavailable)));
    assertThat(admin.fails("57P03", inBlock)).hasMessageStartingWith("UNAVAILABLE");
  }

  @Test
  void aCallLeavesNothingToTheNextInItsSession() {
    admin.run("CREATE SEQUENCE numbers", "CREATE ROLE other");
    String pid = admin.value("SELECT pg_backend_pid()");

    var _ =
        admin.call(
            batch(
                statement("SELECT nextval('numbers'), pg_advisory_lock(7), setseed(0.5)"),
                statement("SELECT set_config('app.tenant', 'a', false)"),
                statement("PREPARE kept AS SELECT 1"),
                statement("DECLARE held CURSOR WITH HOLD FOR SELECT 1"),
                statement("CREATE TEMPORARY TABLE scratch (k int)"),
                statement("SET TimeZone = 'Asia/Tokyo'"),
                statement("SET ROLE other")));

    assertThat(
            admin.value(
                """
                SELECT (pg_backend_pid(), current_user, current_setting('app.tenant', true),
                  current_setting('TimeZone'), to_regclass('scratch'),
                  (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'),
                  (SELECT count(*) FROM pg_prepared_statements))
                """))
        .isEqualTo("(" + pid + ",halcyon,,UTC,,0,0)");
    admin.fails("55000", request("SELECT lastval()"));
    admin.fails("34000", batch(statement("SELECT 1"), statement("FETCH held")));
    assertThat(admin.value(request("SHOW app.tenant").putSettings("app.tenant", "b")))
        .isEqualTo("b");
    admin.fails("42704", request("SHOW app.tenant"));
  }

  @Test
  void everyCallIsAdmittedAsANewSession() throws IOException {
    admin.run(
        "CREATE ROLE clerk LOGIN PASSWORD 'secret' CONNECTION LIMIT 1",
        "CREATE TABLE secrets (k int)",
        "CREATE DATABASE shop");
    try (SqlCaller clerk = login("clerk", "secret");
        SqlCaller stranger = login("clerk", "guess");
        SqlSession gate = cluster.client().sql().open()) {
      assertThatThrownBy(() -> stranger.run("SELECT 1")).hasMessageStartingWith("UNAUTHENTICATED");
      assertThat(clerk.value(request("SELECT current_user").setUser("halcyon"))).isEqualTo("clerk");
      assertThat(clerk.fails("42501", request("TABLE secrets")).getStatus().getCode())
          .isEqualTo(Status.Code.PERMISSION_DENIED);

      var inShop = request("SHOW statement_timeout").setDatabase("shop");
      assertThat(clerk.value(inShop)).isEqualTo("0");
      admin.run("ALTER ROLE clerk SET statement_timeout = '1h'");
      assertThat(clerk.value(inShop)).isEqualTo("1h");
      admin.run("REVOKE CONNECT ON DATABASE shop FROM PUBLIC");
      clerk.fails("42501", inShop);
      assertThat(admin.value(inShop)).isEqualTo("0");
      admin.run("DROP DATABASE shop");
      admin.fails("3D000", inShop);

      String sessions = "SELECT count(*) FROM pg_stat_activity WHERE usename = 'clerk'";
      gate.query("SELECT pg_advisory_lock(1)");
      var first =
          SqlGrpc.newFutureStub(clerk.channel())
              .execute(request("SELECT pg_advisory_lock(1)").build());
      Eventually.isEqualTo("the clerk's sessions", () -> admin.value(sessions), "1");
      clerk.fails("53300", request("SELECT 1"));
      first.cancel(true);
      Eventually.isEqualTo("the clerk's sessions", () -> admin.value(sessions), "0");
    }
  }

  @Test
  void aStoredResponseIsNotShownToAnotherRole() throws IOException {
    admin.run("CREATE ROLE guest LOGIN PASSWORD 'secret'");
    var request =
        request("SELECT current_user")
            .setRequestId(
                RequestId.newBuilder().setSession(7).setCreatedMillis(System.currentTimeMillis()));
    assertThat(admin.value(request)).isEqualTo("halcyon");

    try (SqlCaller guest = login("guest", "secret")) {
      assertThat(guest.fails("22023", request)).hasMessageContaining("by another role");
    }
  }

  @Test
  void aStreamThatAsksForNotificationsGetsThemBetweenTransactions() throws Exception {
    var plain = SqlGrpc.newBlockingV2Stub(admin.channel()).session();
    exchange(plain, SqlRequest.newBuilder().setId(1).setOpen(SqlOpen.getDefaultInstance()));
    assertThat(exchange(plain, execute(2, "LISTEN news"))).containsExactly("0A000");
    plain.halfClose();

    var stream = SqlGrpc.newBlockingV2Stub(admin.channel()).session();
    exchange(
        stream,
        SqlRequest.newBuilder().setId(1).setOpen(SqlOpen.newBuilder().setNotifications(true)));
    assertThat(exchange(stream, execute(2, "LISTEN news"))).isEmpty();
    admin.run("NOTIFY news, 'idle'");
    assertThat(stream.read().getNotification().getPayload()).isEqualTo("idle");

    assertThat(exchange(stream, execute(3, "BEGIN; NOTIFY news, 'own'"))).isEmpty();
    // Once another session of this router has heard it, it has reached the router.
    try (SqlListener witness = cluster.client().sql().listen("news")) {
      admin.run("NOTIFY news, 'other'");
      assertThat(witness.next()).isPresent();
    }
    assertThat(exchange(stream, execute(4, "SELECT 1"))).isEmpty();
    List<String> heard = exchange(stream, execute(5, "COMMIT"));
    while (heard.size() < 2) {
      heard.add(stream.read().getNotification().getPayload());
    }
    assertThat(heard).containsExactly("other", "own");
    stream.halfClose();
  }

  private static SqlRequest.Builder execute(long id, String sql) {
    return SqlRequest.newBuilder().setId(id).setExecute(SqlExecute.newBuilder().setSql(sql));
  }

  /// Returns the payloads of the notifications before the request's end, and its SQLSTATE if it
  /// fails.
  private static List<String> exchange(
      BlockingClientCall<SqlRequest, SqlResponse> stream, SqlRequest.Builder request)
      throws Exception {
    stream.write(request.build());
    List<String> seen = new ArrayList<>();
    SqlResponse response = stream.read();
    for (; !response.hasEnd(); response = stream.read()) {
      if (response.hasNotification()) {
        seen.add(response.getNotification().getPayload());
      }
    }
    if (response.getEnd().hasError()) {
      seen.add(response.getEnd().getError().getCode());
    }
    return seen;
  }
}
