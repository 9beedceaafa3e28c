package io.halcyon.cluster.sql.protocol;

import static io.halcyon.testkit.SqlCaller.batch;
import static io.halcyon.testkit.SqlCaller.detail;
import static io.halcyon.testkit.SqlCaller.request;
import static io.halcyon.testkit.SqlCaller.statement;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.proto.v1.RequestId;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.testkit.SqlCaller;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A unary SQL call with a request id takes effect once, on any router.
@Timeout(240)
@Tag("slow")
class SqlRequestIdsTest {

  private static final AtomicLong SEQUENCE = new AtomicLong();

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static SqlCaller first;
  private static SqlCaller second;

  @BeforeAll
  static void start() throws IOException {

    first = new SqlCaller(CLUSTER.router().process().grpcAddress(), null);
    second = new SqlCaller(CLUSTER.addRouter().process().grpcAddress(), null);
  }

  @AfterAll
  static void stop() {
    first.close();
    second.close();
  }

  private static SqlExecuteRequest.Builder withId(SqlExecuteRequest.Builder request) {
    return request.setRequestId(
        RequestId.newBuilder()
            .setSession(97)
            .setSequence(SEQUENCE.incrementAndGet())
            .setCreatedMillis(CLUSTER.clock().millis()));
  }

  /// Sends a request to both routers, and asserts that the second returns the first's results.
  private static void assertReplayed(SqlExecuteRequest.Builder request) {
    SqlExecuteResponse original = first.call(withId(request));
    SqlExecuteResponse retry = second.call(request);
    assertThat(original.getReplayed()).isFalse();
    assertThat(retry.getReplayed()).as(request.getSql()).isTrue();
    assertThat(retry.getResultsList()).isEqualTo(original.getResultsList());
  }

  @Test
  void aRetryReturnsTheStoredResponse() {
    first.run("CREATE TABLE notes (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), n serial)");
    String insert = "INSERT INTO notes DEFAULT VALUES";

    assertReplayed(request(insert));
    assertReplayed(request(insert + " RETURNING *"));
    assertReplayed(batch(statement(insert), statement("SELECT max(n), random() FROM notes")));
    assertReplayed(request("DO $$ BEGIN " + insert + "; END $$"));
    assertReplayed(request("UPDATE notes SET n = 0 WHERE n < 0"));
    assertReplayed(request("SELECT random()"));
    assertReplayed(request("NOTIFY news"));
    for (String level : List.of("read committed", "repeatable read")) {
      assertReplayed(request(insert).putSettings("default_transaction_isolation", level));
    }

    assertThat(first.value("SELECT (count(*), max(n)) FROM notes")).isEqualTo("(6,6)");
  }

  @Test
  void aTransactionThatSpillsTakesEffectOnce() throws Exception {
    first.run(
        "CREATE TABLE parents (k int PRIMARY KEY)",
        "INSERT INTO parents VALUES (1)",
        "CREATE TABLE large (id uuid PRIMARY KEY, parent int REFERENCES parents, filler text)");
    SqlExecuteRequest request =
        withId(
                request(
                    "INSERT INTO large SELECT gen_random_uuid(), 1, repeat('x', 1000)"
                        + " FROM generate_series(1, 10000)"))
            .build();

    var concurrent = SqlGrpc.newFutureStub(second.channel()).execute(request);

    assertThat(first.call(request.toBuilder()).getResultsList())
        .isEqualTo(concurrent.get().getResultsList());
    assertThat(first.value("SELECT count(*) FROM large")).isEqualTo("10000");
  }

  @Test
  void theOrderOfSettingsIsNoPartOfTheRequest() {
    var request =
        withId(request("SELECT random()").putSettings("a.a", "1").putSettings("b.b", "2"));
    String value = first.value(request);

    assertThat(
            second.value(request.clearSettings().putSettings("b.b", "2").putSettings("a.a", "1")))
        .isEqualTo(value);
  }

  @Test
  void anErrorIsFinalUnlessItIsTransient() {
    first.run(
        "CREATE TABLE stock (k int PRIMARY KEY, n int CHECK (n >= 0))",
        "INSERT INTO stock VALUES (1, 0)");
    var take = withId(request("UPDATE stock SET n = n - $1", 1));

    SqlErrorDetail error = detail(first.fails("23514", take));
    first.run("UPDATE stock SET n = 5");

    assertThat(error.getStored()).isTrue();
    assertThat(detail(second.fails("23514", take)).getCode()).isEqualTo(error.getCode());
    var cancelled =
        withId(
            request(
                """
                UPDATE stock SET n = n - 1 WHERE CASE WHEN n = 4 THEN true
                  WHEN pg_cancel_backend(pg_backend_pid()) THEN pg_sleep(100 * n) IS NULL END
                """));
    assertThat(detail(first.fails("57014", cancelled)).getStored()).isFalse();
    first.run("UPDATE stock SET n = 4");
    assertThat(second.call(cancelled).getReplayed()).isFalse();
    assertThat(first.value("SELECT n FROM stock")).isEqualTo("3");
  }

  @Test
  void anIdBelongsToOneRequest() {
    var request = withId(request("SELECT $1::int", 1));
    var _ = first.call(request);

    for (var other :
        List.of(
            request("SELECT $1::int", 2),
            request("SELECT -$1::int", 1),
            request("SELECT $1::int", 1).putSettings("search_path", "other"))) {
      assertThat(second.fails("22023", other.setRequestId(request.getRequestId())))
          .hasMessageContaining("for another request");
    }
  }

  @Test
  void aLaterRoleOfTheSameNameDoesNotGetTheResponse() {
    var _ = first.call(request("CREATE ROLE reused LOGIN"));
    var request = withId(request("SELECT gen_random_uuid()").setUser("reused"));
    var _ = first.call(request);
    var _ = first.call(request("DROP ROLE reused"));
    var _ = first.call(request("CREATE ROLE reused LOGIN"));

    var _ = second.fails("22023", request);
  }

  @Test
  void whatCouldCommitTwiceIsRefused() {
    first.run(
        "CREATE TABLE steps (k int)",
        "CREATE PROCEDURE step() LANGUAGE plpgsql AS 'BEGIN INSERT INTO steps VALUES (1); COMMIT; END'");

    for (String sql :
        List.of(
            "CREATE INDEX ON steps (k)",
            "ANALYZE steps",
            "ALTER SYSTEM SET work_mem = 99",
            "COMMIT")) {
      first.fails(
          "0A000", withId(batch(statement("INSERT INTO steps VALUES (1)"), statement(sql))));
    }
    first.fails("2D000", withId(request("CALL step()")));
    first.fails(
        "54000", withId(request("INSERT INTO steps VALUES (1) RETURNING repeat('x', 2000000)")));
    first.fails(
        "25006", withId(request("NOTIFY news").putSettings("default_transaction_read_only", "on")));
    assertReplayed(request("DO $$ BEGIN ALTER TABLE steps ADD v float DEFAULT random(); END $$"));
    assertReplayed(request("SELECT repeat('x', 1000000)"));

    assertThat(first.value("SELECT count(*) FROM steps")).isEqualTo("0");
  }

  @Test
  void anIdOutsideTheRetryWindowIsRefused() {
    var request = withId(request("SELECT 1"));
    long now = CLUSTER.clock().millis();
    long hour = Duration.ofHours(1).toMillis();

    request.getRequestIdBuilder().setCreatedMillis(now - hour);
    first.fails("55000", request);
    request.getRequestIdBuilder().setCreatedMillis(now + hour);
    first.fails("22023", request);
    request.getRequestIdBuilder().clearCreatedMillis();
    first.fails("22023", request);
  }

  @Test
  void concurrentCallsWithOneIdAgree() throws Exception {
    first.run(
        "CREATE TABLE random_keys (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), n int)",
        "CREATE TABLE fixed_keys (n int PRIMARY KEY)",
        "CREATE TABLE counter (k int PRIMARY KEY, n int)",
        "INSERT INTO counter VALUES (1, 0)");
    int rounds = 25;

    for (int n = 0; n < rounds; n++) {
      List<List<Future<SqlExecuteResponse>>> calls = new ArrayList<>();
      for (var request :
          List.of(
              request("INSERT INTO random_keys (n) VALUES ($1) RETURNING id", n),
              request("INSERT INTO fixed_keys VALUES ($1) RETURNING random()", n),
              request("UPDATE counter SET n = n + 1 WHERE k = 1 RETURNING n"),
              request("UPDATE counter SET n = n + 1 RETURNING n")
                  .putSettings("default_transaction_isolation", "read committed"))) {
        SqlExecuteRequest built = withId(request).build();
        calls.add(
            Stream.of(first, second, first, second)
                .<Future<SqlExecuteResponse>>map(
                    each -> SqlGrpc.newFutureStub(each.channel()).execute(built))
                .toList());
      }
      for (var ofOneId : calls) {
        List<SqlExecuteResponse> responses = new ArrayList<>();
        for (var call : ofOneId) {
          responses.add(call.get());
        }
        assertThat(responses.stream().map(SqlExecuteResponse::getResultsList).distinct())
            .hasSize(1);
        assertThat(responses).filteredOn(response -> !response.getReplayed()).hasSizeLessThan(2);
      }
    }

    assertThat(first.value("SELECT count(*) FROM random_keys")).isEqualTo("" + rounds);
    assertThat(first.value("SELECT n FROM counter")).isEqualTo("" + 2 * rounds);
  }
}
