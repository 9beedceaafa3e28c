package io.halcyon.client;

import static io.halcyon.client.HalcyonClientIT.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.testing.Eventually;
import io.halcyon.rpc.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The requests that pooled SQL calls make, their wait for a session, and their deadlines.
class SqlPoolIT {
  private final FakeSql router = new FakeSql();

  @RegisterExtension final Connected connected = new Connected(router);

  @Test
  void aResetCostsNoRequest() {
    SqlClient sql = connected.client().sql();
    sql.update("SET ROLE a");
    sql.transact(session -> session.update("SET ROLE b"));
    assertThatThrownBy(() -> sql.transact(session -> Integer.parseInt("x")))
        .isInstanceOf(NumberFormatException.class);
    sql.query("SELECT 1");
    assertThat(router.received)
        .containsExactly(
            "OPEN", "SET ROLE a", "BEGIN", "SET ROLE b", "COMMIT", "BEGIN", "ROLLBACK", "SELECT 1");
  }

  @Test
  void aBeginCostsNoRequestIfTheRouterSupportsThat() {
    router.supportsBegin = true;
    SqlClient sql = connected.client().sql();
    assertThat(sql.<List<SqlRow>>transact(session -> session.query("SELECT n"))).hasSize(3);
    sql.transact(session -> session.describe("SELECT 1"));
    assertThat(sql.transact(SqlSession::transaction)).isEqualTo(SqlSession.Transaction.OPEN);
    sql.query("SELECT 1");
    assertThat(String.join("; ", router.received))
        .isEqualTo(
            "OPEN; BEGIN + SELECT n; COMMIT; BEGIN + ; DESCRIBE; COMMIT; BEGIN + COMMIT; SELECT 1");
  }

  @Test
  void noStatementRunsOutsideATransactionWhoseBeginFailed() {
    router.supportsBegin = true;
    router.failing = "UPDATE a";
    connected
        .client()
        .sql()
        .transact(session -> {
          if (!router.failing.isEmpty()) {
            assertThatThrownBy(() -> session.update("UPDATE a")).hasMessageContaining("57014");
            router.failing = "";
          }
          return session.update("UPDATE b");
        });
    assertThat(router.received)
        .containsExactly("OPEN", "BEGIN + UPDATE a", "OPEN", "BEGIN + UPDATE b", "COMMIT");
  }

  @Test
  void aLostStatementThatCannotCommitIsNotAmbiguous() {
    router.losses.set(1);
    connected.client().sql().transact(session -> session.update("UPDATE lost SET pending = 1"));
    assertThat(router.received).filteredOn("COMMIT"::equals).hasSize(1);
  }

  @Test
  void aRouterThatConfirmsNoResetIsToldToDiscardAll() {
    router.resets = false;
    SqlClient sql = connected.client().sql();
    sql.query("SELECT f()");
    sql.query("SELECT 1");
    assertThat(router.received).startsWith("OPEN", "SELECT f()", "DISCARD ALL", "SELECT 1");
  }

  @Test
  void aSessionWhoseResetFailedIsNotUsedAgain() {
    router.resets = false;
    router.failing = "DISCARD ALL";
    SqlClient sql = connected.client().sql();
    sql.query("SELECT f()");
    sql.query("SELECT 1");
    assertThat(router.received).startsWith("OPEN", "SELECT f()", "DISCARD ALL", "OPEN", "SELECT 1");
  }

  @Test
  void idleSessionsOfOtherOptionsMakeWayAtTheRolesLimit() {
    router.sessionsMax = 3;
    SqlClient sql = connected.client().sql();
    for (int tenant = 0; tenant < 10; tenant++) {
      sql.with(SqlOptions.DEFAULT.with("app.tenant", "t" + tenant)).query("SELECT 1");
    }
    try (SqlSession own = sql.open()) {
      assertThat(own.query("SELECT 1")).isEmpty();
    }
  }

  private HalcyonClient clientWith(SqlPoolConfig pool) {
    return HalcyonClient.builder().addresses(connected.router().address()).sqlPool(pool).build();
  }

  /// Occupies a pooled session until the result is completed.
  private static CompletableFuture<Void> occupy(SqlClient sql) {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> release = new CompletableFuture<>();
    var _ =
        CompletableFuture.runAsync(
            () ->
                sql.transact(_ -> {
                  begun.complete(null);
                  return release.thenApply(_ -> 0).join();
                }),
            Thread::startVirtualThread);
    begun.orTimeout(30, TimeUnit.SECONDS).join();
    return release;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitersAreServedInOrderWhateverTheirOptions(boolean atRolesLimit) throws Exception {
    router.sessionsMax = 1;
    try (HalcyonClient client =
            clientWith(SqlPoolConfig.DEFAULT.sessionsMax(atRolesLimit ? 9 : 1));
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      SqlClient sql = client.withTimeout(Duration.ofMinutes(1)).sql();
      CompletableFuture<Void> release = occupy(sql);
      List<String> texts = IntStream.range(0, 6).mapToObj(i -> "SELECT " + i).toList();
      List<Future<?>> calls = new ArrayList<>();
      for (String text : texts) {
        SqlClient view = sql.with(SqlOptions.DEFAULT.with("app.tenant", "t" + calls.size() % 2));
        calls.add(threads.submit(() -> view.query(text)));
        Eventually.holds("it waits", () -> sql.pool().usage().waiting() == calls.size());
      }
      release.complete(null);
      for (Future<?> call : calls) {
        call.get();
      }
      List<String> ran = router.received.stream().filter(texts::contains).toList();
      if (atRolesLimit) {
        // A waiter that is trying a further slot can be overtaken.
        assertThat(ran).containsExactlyInAnyOrderElementsOf(texts);
      } else {
        assertThat(ran).isEqualTo(texts);
        assertThat(router.refusals).hasValue(0);
      }
    }
  }

  @Test
  void aSessionOfOnesOwnTakesItsTurnAtTheRolesLimit() throws Exception {
    router.sessionsMax = 1;
    Duration hour = Duration.ofHours(1); // no caller tries a further slot
    try (HalcyonClient client =
            HalcyonClient.builder()
                .addresses(connected.router().address())
                .retry(new RetryPolicy(9, hour, hour, Duration.ofSeconds(30)))
                .timeout(Duration.ofSeconds(30))
                .build();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      SqlClient sql = client.sql();
      CompletableFuture<Void> release = occupy(sql);
      Future<?> before = sql.async().query("SELECT 1");
      Eventually.holds(
          "it is refused", () -> router.refusals.get() == 1 && sql.pool().usage().waiting() == 1);
      Future<SqlSession> own = threads.submit(sql::open);
      Eventually.holds("it waits", () -> own.isDone() || sql.pool().usage().waiting() == 2);
      Future<?> after = sql.async().query("SELECT 3");
      release.complete(null);
      try (SqlSession session = own.get()) {
        session.query("SELECT 2");
      }
      assertThat(before).isDone();
      assertThat(after.cancel(false)).isTrue();
      assertThat(router.received).endsWith("SELECT 1", "OPEN", "SELECT 2");
      assertThat(sql.pool().usage().used()).isZero();
    }
  }

  @Test
  void aSessionOfOnesOwnPassesCallsThatWaitForThePoolsSize() {
    try (HalcyonClient client = clientWith(SqlPoolConfig.DEFAULT.sessionsMax(1))) {
      CompletableFuture<Void> release = occupy(client.sql());
      CompletableFuture<?> waiting = client.sql().async().query("SELECT 1");
      try (SqlSession _ = client.sql().open()) {
        router.sessionsMax = 2;
        assertThatThrownBy(client.withTimeout(Duration.ofSeconds(1)).sql()::open)
            .hasMessageContaining("too many connections for role");
        assertThat(waiting).isNotDone();
      }
      release.complete(null);
      waiting.join();
    }
  }

  @Test
  void manyCallersOfManyOptionsShareARolesFewSessions() throws Exception {
    router.sessionsMax = 3;
    SqlClient sql = connected.client().withTimeout(Duration.ofMinutes(1)).sql();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Long>> calls = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        SqlClient view = sql.with(SqlOptions.DEFAULT.with("app.tenant", "t" + i % 10));
        calls.add(() -> view.update("UPDATE t"));
      }
      for (Future<Long> call : threads.invokeAll(calls)) {
        call.get();
      }
    }
    assertThat(router.received).filteredOn("UPDATE t"::equals).hasSize(100);
    assertThat(sql.pool().usage().used()).isZero();
  }

  @Test
  void thePoolGrowsAgainWhenTheLimitIsRaised() {
    router.sessionsMax = 1;
    SqlClient sql = connected.client().sql();
    CompletableFuture<Void> release = occupy(sql);
    SqlClient hasty = connected.client().withTimeout(Duration.ofMillis(200)).sql();
    CompletableFuture<?> waiting =
        CompletableFuture.runAsync(() -> sql.query("SELECT 1"), Thread::startVirtualThread);
    Eventually.holds(
        "it is refused", () -> router.refusals.get() > 1 && sql.pool().usage().waiting() == 1);
    assertThatThrownBy(() -> hasty.query("SELECT 2"))
        .hasMessageContaining("too many connections for role");
    router.sessionsMax = 2;
    waiting.join();
    release.complete(null);
  }

  @Test
  void idleSessionsKeepServingWhileNoneCanBeOpened() {
    SqlClient sql = connected.client().sql();
    sql.query("SELECT 1");
    router.refusal = new Failure.Unavailable("the catalog has no leader");
    router.sessionsMax = 0;
    CompletableFuture<?> waiting =
        sql.with(SqlOptions.DEFAULT.in("shop")).async().query("SELECT 2");
    Eventually.holds("it is refused", () -> router.refusals.get() > 2);
    sql.query("SELECT 3");
    router.sessionsMax = 2;
    waiting.join();
    assertThat(router.received).containsExactly("OPEN", "SELECT 1", "SELECT 3", "OPEN", "SELECT 2");
  }

  @Test
  void aSilentRouterLeavesTimeToOpenASessionOnAnother() throws IOException {
    router.answersOpen = false;
    Duration brief = Duration.ofMillis(50);
    try (EventLoops loops = EventLoops.start(1);
        FakeRouter other = new FakeRouter(loops, new FakeStore(), 0, new FakeSql());
        HalcyonClient client =
            HalcyonClient.builder()
                .addresses(connected.router().address(), other.address())
                .retry(new RetryPolicy(9, brief, brief, brief))
                .build()) {
      // Each view begins with a random router.
      for (int view = 0; view < 8; view++) {
        client.sql().withoutDeadline().open().close();
      }
    }
  }

  @Test
  void anExhaustedPoolSaysSoAndLeavesSessionsOfOnesOwnAlone() {
    try (HalcyonClient client = clientWith(SqlPoolConfig.DEFAULT.sessionsMax(1))) {
      CompletableFuture<Void> release = occupy(client.sql());
      SqlClient hasty = client.withTimeout(Duration.ofMillis(50)).sql();
      Failure failure = failureOf(() -> hasty.update("UPDATE t"));
      assertThat(failure).isInstanceOf(Failure.Overloaded.class);
      assertThat(failure.message()).contains("pool is exhausted", "its 1 sessions");
      client.sql().open().close();
      release.complete(null);
      client.sql().query("SELECT 1");
      assertThat(router.received).doesNotContain("UPDATE t");
      assertThat(client.sql().pool().usage()).isEqualTo(new SqlPool.Usage(0, 1, 0, 1));
    }
  }

  @Test
  void noFailureLeaksASlot() {
    try (HalcyonClient client = clientWith(SqlPoolConfig.DEFAULT.sessionsMax(1))) {
      SqlClient sql = client.sql();
      sql.query("SELECT 1");
      assertThatThrownBy(() -> sql.with(SqlOptions.DEFAULT.in("\0")).query("SELECT 1"))
          .isInstanceOf(SqlException.class);
      assertThatThrownBy(() ->
              sql.transact(session -> {
                session.close();
                throw new IllegalStateException();
              }))
          .isInstanceOf(IllegalStateException.class);
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> sql.query("SELECT silent")).hasMessageContaining("interrupted");
      assertThat(Thread.interrupted()).isTrue();
      assertThat(sql.pool().usage().used()).isZero();
      assertThat(sql.query("SELECT 1")).isEmpty();
    }
  }

  @Test
  void closingTheClientFailsItsWaiters() {
    CompletableFuture<Failure> waiting;
    CompletableFuture<Void> release;
    try (HalcyonClient client = clientWith(SqlPoolConfig.DEFAULT.sessionsMax(1))) {
      SqlClient sql = client.sql();
      release = occupy(sql);
      waiting =
          CompletableFuture.supplyAsync(
              () -> failureOf(() -> sql.query("SELECT 1")), Thread::startVirtualThread);
      Eventually.holds("it waits", () -> sql.pool().usage().waiting() == 1);
    }
    assertThat(waiting.join()).isEqualTo(Session.CLOSED);
    release.complete(null);
  }

  @Test
  void idleSessionsEndAfterTheirTimeout() {
    try (HalcyonClient client =
        clientWith(SqlPoolConfig.DEFAULT.idleTimeout(Duration.ofMillis(20)))) {
      for (int round = 0; round < 2; round++) {
        client.sql().query("SELECT 1");
        Eventually.holds("the session ends", () -> router.sessions.get() == 0);
      }
      assertThat(client.sql().pool().usage()).isEqualTo(new SqlPool.Usage(0, 0, 0, 2));
    }
  }

  @Test
  void theDefaultPoolLetsAProgramHoldManySessions() {
    SqlClient sql = connected.client().sql();
    assertThat(nested(sql, 90)).isEqualTo(90);
    assertThat(sql.pool().usage()).isEqualTo(new SqlPool.Usage(0, 64, 0, 90));
  }

  private static int nested(SqlClient sql, int depth) {
    return depth == 0 ? 0 : sql.transact(_ -> 1 + nested(sql, depth - 1));
  }

  @Test
  void aRouterThatOpensNoSessionIsNamed() {
    router.answersOpen = false;
    SqlClient sql = connected.client().withTimeout(Duration.ofMillis(100)).sql();
    assertThatThrownBy(() -> sql.query("SELECT 1"))
        .hasMessageContaining(connected.router().address() + " did not open a SQL session");
    assertThatThrownBy(sql::open).hasMessageContaining("did not open a SQL session");
  }

  /// Returns SQL with a short timeout, whose session is already open.
  private SqlClient hasty() {
    connected.client().sql().query("SELECT 1");
    return connected.client().withTimeout(Duration.ofMillis(200)).sql();
  }

  @Test
  void aCanceledWriteIsAmbiguousOnlyIfPartOfItMayHaveCommitted() {
    SqlClient sql = hasty();
    assertThat(failureOf(() -> sql.update("UPDATE slow")))
        .isInstanceOf(Failure.DeadlineExceeded.class);
    assertThat(failureOf(() -> sql.update("BEGIN; UPDATE t; COMMIT; SELECT slow")))
        .isInstanceOf(Failure.Ambiguous.class);
    assertThat(failureOf(() -> sql.update("CALL slow()"))).isInstanceOf(Failure.Ambiguous.class);
    assertThat(router.received).containsOnlyOnce("OPEN").endsWith("CALL slow()", "CANCEL");
  }

  @Test
  void aWriteWhoseCancelIsNotAnsweredIsAmbiguousAndNotRepeated() {
    SqlClient sql = hasty();
    assertThat(failureOf(() -> sql.update("UPDATE silent"))).isInstanceOf(Failure.Ambiguous.class);
    assertThat(router.received).containsOnlyOnce("UPDATE silent");
  }

  @Test
  void theBuildersTimeoutAppliesToASessionOfOnesOwn() {
    try (HalcyonClient client =
            HalcyonClient.builder()
                .addresses(connected.router().address())
                .timeout(Duration.ofSeconds(2))
                .build();
        SqlSession session = client.sql().open()) {
      assertThat(failureOf(() -> session.execute("SELECT slow").toList()))
          .isInstanceOf(Failure.DeadlineExceeded.class);
      assertThat(session.query("SELECT 1")).isEmpty();
    }
  }
}
