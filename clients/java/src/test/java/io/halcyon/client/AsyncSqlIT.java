package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.testing.Eventually;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Futures and publishers of SQL calls, on a pool of one session.
class AsyncSqlIT {
  private record Row(int n) {}

  private final FakeSql router = new FakeSql();

  @RegisterExtension final Connected connected = new Connected(router);

  private HalcyonClient client;
  private AsyncSqlClient sql;

  @BeforeEach
  void connect() {
    client =
        HalcyonClient.builder()
            .addresses(connected.router().address())
            .sqlPool(SqlPoolConfig.DEFAULT.sessionsMax(1))
            .outstandingMax(101)
            .timeout(Duration.ofMinutes(1))
            .build();
    sql = client.sql().async();
  }

  @AfterEach
  void close() {
    client.close();
  }

  private static final class Reader implements Flow.Subscriber<Row> {
    final List<Integer> rows = new CopyOnWriteArrayList<>();
    final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    final CompletableFuture<Void> end = new CompletableFuture<>();

    Reader request(long count) {
      subscription.join().request(count);
      return this;
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription.complete(given);
    }

    @Override
    public void onNext(Row row) {
      rows.add(row.n());
    }

    @Override
    public void onError(Throwable thrown) {
      end.completeExceptionally(thrown);
    }

    @Override
    public void onComplete() {
      end.complete(null);
    }
  }

  private Reader read(String text) {
    Reader reader = new Reader();
    sql.stream(Row.class, text).subscribe(reader);
    return reader;
  }

  private static Throwable thrownBy(CompletableFuture<?> future) {
    return Objects.requireNonNull(
        future.handle((_, thrown) -> thrown).orTimeout(30, TimeUnit.SECONDS).join());
  }

  private CompletableFuture<?> occupy() {
    CompletableFuture<?> running = sql.query("SELECT slow");
    Eventually.holds("it runs", () -> router.received.contains("SELECT slow"));
    return running;
  }

  @Test
  void futuresCarryWhatTheBlockingCallsReturnAndThrow() {
    router.failing = "UPDATE wrong";
    assertThat(sql.query(Row.class, "SELECT n").join()).extracting(Row::n).containsExactly(1, 2, 3);
    assertThat(sql.transact(session -> session.query("SELECT n").size()).join()).isEqualTo(3);
    assertThat(sql.batch("UPDATE t", List.of(List.of(1))).join()).hasSize(1);
    assertThat(thrownBy(sql.update("UPDATE wrong"))).isInstanceOf(SqlException.class);
    assertThat(thrownBy(sql.update("COMMIT"))).hasMessageContaining("25P01");
    assertThat(thrownBy(sql.update("UPDATE t", new Object())))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(router.received).containsOnlyOnce("OPEN");
  }

  @Test
  void queuedCallsAreBoundedAndRunInOrderWithTheParametersThatTheyWereGiven() {
    CompletableFuture<?> running = occupy();
    int[] reused = new int[1];
    List<CompletableFuture<Long>> calls = new ArrayList<>();
    for (reused[0] = 0; reused[0] < 100; reused[0]++) {
      calls.add(sql.update("UPDATE t", reused));
    }
    assertThat(client.sql().pool().usage().waiting()).isEqualTo(100);
    assertThat(thrownBy(sql.update("UPDATE t"))).hasMessageContaining("101 calls in flight");

    running.cancel(false);
    calls.forEach(CompletableFuture::join);
    assertThat(router.parameters.stream().map(each -> each.getText().replaceAll("\\D", "")))
        .containsExactlyElementsOf(IntStream.range(0, 100).mapToObj(Integer::toString).toList());
    assertThat(router.received).containsOnlyOnce("SELECT slow");
  }

  @Test
  void aQueuedCallEndsUnsentWhenItIsCanceledOrLateOrTheClientCloses() {
    var _ = occupy();
    sql.update("UPDATE canceled").cancel(false);
    assertThat(thrownBy(client.withTimeout(Duration.ofMillis(20)).sql().async().update("UPDATE t")))
        .hasMessageContaining("pool is exhausted");
    assertThat(client.sql().pool().usage().waiting()).isZero();
    CompletableFuture<Long> queued = sql.update("UPDATE t");
    client.close();
    assertThat(Failures.fromException(thrownBy(queued))).isEqualTo(Session.CLOSED);
    assertThat(Failures.fromException(thrownBy(sql.update("UPDATE t")))).isEqualTo(Session.CLOSED);
    assertThat(router.received).containsExactly("OPEN", "SELECT slow");
  }

  @Test
  void rowsArriveOnlyOnDemandAndTheEndNeedsNone() {
    Reader reader = read("SELECT n").request(1);
    Eventually.holds("a row arrives", () -> !reader.rows.isEmpty());
    client.put("a", "round trip");
    assertThat(reader.rows).containsExactly(1);
    reader.request(2).end.join();
    assertThat(reader.rows).containsExactly(1, 2, 3);
    read("SELECT n").request(Long.MAX_VALUE).request(Long.MAX_VALUE).end.join();
    assertThat(router.received).containsOnlyOnce("OPEN");
  }

  @Test
  void aStreamIsRetriedOnlyBeforeItsFirstRow() {
    router.losses.set(1);
    read("SELECT lost").end.join();
    assertThat(router.received).filteredOn("SELECT lost"::equals).hasSize(2);

    router.losses.set(1);
    Reader reader = read("SELECT n, lost").request(9);
    assertThat(Failures.fromException(thrownBy(reader.end)))
        .isInstanceOf(Failure.Unavailable.class);
    assertThat(reader.rows).containsExactly(1, 2, 3);
  }

  @Test
  void aCanceledStreamFreesItsSessionAndSignalsNothing() {
    for (String text : List.of("SELECT n, slow", "SELECT slow")) {
      Reader reader = read(text);
      Eventually.holds("it runs", () -> router.received.contains(text));
      reader.subscription.join().cancel();
      client.sql().query("SELECT 1");
      assertThat(reader.end).isNotDone();
      assertThat(reader.rows).isEmpty();
    }
    // Closing the session would cancel a write too.
    assertThat(router.received).containsOnlyOnce("OPEN").filteredOn("CANCEL"::equals).isNotEmpty();
  }

  @Test
  void aStreamReportsMisuseAndTheClosingOfTheClient() {
    assertThat(thrownBy(read("SELECT n").request(0).end))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(thrownBy(read("COMMIT").end)).isInstanceOf(SqlException.class);
    Reader reader = read("SELECT n").request(1);
    Eventually.holds("a row arrives", () -> !reader.rows.isEmpty());
    client.close();
    assertThat(Failures.fromException(thrownBy(reader.end))).isEqualTo(Session.CLOSED);
  }
}
