package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.testing.Eventually;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ClientMetricsIT {
  private final FakeSql router = new FakeSql();
  private final MeterRegistry registry = new SimpleMeterRegistry();

  @RegisterExtension
  final Connected connected =
      new Connected(router, new FakeTransactions(new FakeTransactions.Cluster()));

  private Map<String, Long> calls() {
    return registry.find("halcyon.client.calls").tag("cluster", "a").timers().stream()
        .collect(
            Collectors.toMap(
                timer -> timer.getId().getTag("kind") + " " + timer.getId().getTag("outcome"),
                Timer::count));
  }

  @Test
  void eachCallOfEachViewIsCountedOnceByItsOutcome() {
    ClientMetrics metrics = new ClientMetrics(connected.client(), "cluster", "a");
    metrics.bindTo(registry);
    metrics.bindTo(registry);
    HalcyonClient client = connected.client().withTimeout(Duration.ofMinutes(1));
    router.failing = "UPDATE wrong";

    connected.router().failNext(1, new Failure.Unavailable("is retried"));
    client.put("a", "1");
    connected.router().failNext(1, new Failure.Denied("no"));
    assertThatThrownBy(() -> client.get("a")).hasMessage("no");
    client.transact(txn -> txn.get("a").isEmpty());
    client.sql().transact(session -> session.update("UPDATE t"));
    client.sql().async().query("SELECT 1").join();
    assertThatThrownBy(() -> client.sql().update("UPDATE wrong")).isInstanceOf(SqlException.class);
    client.sql().async().query("SELECT slow").cancel(false);

    Map<String, Long> expected =
        Map.of(
            "kv Success", 1L,
            "kv Denied", 1L,
            "transaction Success", 1L,
            "sql Success", 2L,
            "sql SqlError", 1L,
            "sql Canceled", 1L);
    Eventually.holds("the calls are " + expected, () -> calls().equals(expected));
  }

  @Test
  void thePoolsSessionsAndWaitersAreReported() {
    try (HalcyonClient client =
        HalcyonClient.builder()
            .addresses(connected.router().address())
            .sqlPool(SqlPoolConfig.DEFAULT.sessionsMax(1))
            .build()) {
      new ClientMetrics(client).bindTo(registry);
      CompletableFuture<?> waiting =
          client
              .sql()
              .transact(_ -> {
                CompletableFuture<?> queued = client.sql().async().query("SELECT 1");
                assertThat(sessions("used")).isEqualTo(1);
                assertThat(sessions("idle")).isZero();
                assertThat(registry.get("halcyon.client.sql.waiters").gauge().value()).isEqualTo(1);
                return queued;
              });
      waiting.join();
      assertThat(sessions("idle")).isEqualTo(1);
      assertThat(registry.get("halcyon.client.sql.opens").functionCounter().count()).isEqualTo(1);
    }
  }

  private double sessions(String state) {
    return registry.get("halcyon.client.sql.sessions").tag("state", state).gauge().value();
  }
}
