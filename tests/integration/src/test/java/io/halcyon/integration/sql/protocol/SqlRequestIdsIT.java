package io.halcyon.integration.sql.protocol;

import static io.halcyon.testkit.SqlCaller.batch;
import static io.halcyon.testkit.SqlCaller.detail;
import static io.halcyon.testkit.SqlCaller.request;
import static io.halcyon.testkit.SqlCaller.statement;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.halcyon.cli.Main;
import io.halcyon.core.testing.ChildJvm;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Erasures;
import io.halcyon.proto.v1.RequestId;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.rpc.FreePorts;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.FileSearch;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.SqlCaller;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The request ids of unary SQL calls across crashes, erasures and tablespaces.
@Timeout(240)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SqlRequestIdsIT {
  private static final Set<String> TRANSIENT = Set.of("", "40001", "40003", "57P01", "57P03");
  private static final AtomicLong SEQUENCE = new AtomicLong();

  private static EmbeddedCluster cluster;
  private static Router secondRouter;
  private static SqlCaller first;
  private static SqlCaller second;

  @BeforeAll
  static void start() throws IOException {
    cluster =
        Halcyon.cluster(3)
            .shards(3)
            .spreadTables()
            .nodeSettings(config -> config.withLabels(Map.of("region", "eu")))
            .start();
    secondRouter =
        Router.start(
            RouterConfig.DEFAULT
                .withContacts(contacts())
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
    Eventually.holds("the second router is ready", secondRouter::ready);
    first = new SqlCaller(cluster.routerAddress(), null);
    second = new SqlCaller(secondRouter.grpcAddress(), null);
  }

  private static List<String> contacts() {
    return cluster.nodes().stream().map(node -> node.config().rpcListen()).toList();
  }

  @AfterAll
  static void stop() {
    first.close();
    second.close();
    secondRouter.close();
    cluster.close();
  }

  private static SqlExecuteRequest.Builder withId(SqlExecuteRequest.Builder request) {
    return request.setRequestId(
        RequestId.newBuilder()
            .setSession(97)
            .setSequence(SEQUENCE.incrementAndGet())
            .setCreatedMillis(System.currentTimeMillis()));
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
  @Tag("release")
  void retriesAfterAKilledRouterAndNodeTakeEffectOnce(@TempDir Path directory) throws Exception {
    first.run(
        "CREATE TABLE payments (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), n int)",
        "CREATE TABLE totals (k int PRIMARY KEY, n int)",
        "INSERT INTO totals SELECT generate_series(0, 7), 0");
    int port = FreePorts.take();
    Process router = startRouter(port, directory.resolve("router.log"));
    Map<Integer, String> ids = new ConcurrentHashMap<>();
    AtomicInteger next = new AtomicInteger();
    AtomicInteger retries = new AtomicInteger();
    AtomicBoolean stop = new AtomicBoolean();

    try (SqlCaller doomed = new SqlCaller("127.0.0.1:" + port, null);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> workers = new ArrayList<>();
      try {
        Eventually.holds(
            "the router serves",
            Duration.ofSeconds(90),
            () -> tryCall(doomed, request("SELECT 1")) != null);
        for (int i = 0; i < 8; i++) {
          int total = i;
          workers.add(
              threads.submit(() -> {
                while (!stop.get()) {
                  int n = next.getAndIncrement();
                  ids.put(n, pay(n, total, router.isAlive() ? doomed : first, retries));
                }
              }));
        }
        awaitMore(ids);
        router.destroyForcibly().waitFor();
        awaitMore(ids);
        cluster.node(2).kill();
        awaitMore(ids);
      } finally {
        stop.set(true);
        router.destroyForcibly().waitFor();
        cluster.node(2).start();
      }
      for (Future<?> worker : workers) {
        worker.get();
      }
    }

    assertThat(retries).hasPositiveValue();
    assertThat(first.value("SELECT sum(n) FROM totals")).isEqualTo("" + ids.size());
    assertThat(first.value("SELECT string_agg(id::text, ',' ORDER BY n) FROM payments"))
        .isEqualTo(String.join(",", new TreeMap<>(ids).values()));
  }

  private static Process startRouter(int port, Path log) throws IOException {
    List<String> command =
        ChildJvm.of(Main.class)
            .options("-Xmx256m", "-XX:TieredStopAtLevel=1")
            .arguments(
                "router",
                "--router.contacts=" + String.join(",", contacts()),
                "--router.listen.host=127.0.0.1",
                "--router.listen.grpc-port=" + port,
                "--router.listen.http-port=0",
                "--router.listen.postgres-port=0")
            .command();
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  private static void awaitMore(Map<Integer, String> ids) {
    int wanted = ids.size() + 60;
    Eventually.holds("payments go on", Duration.ofSeconds(90), () -> ids.size() >= wanted);
  }

  /// Makes one payment as an application would, and returns its random key.
  private static String pay(int n, int total, SqlCaller caller, AtomicInteger retries) {
    var request =
        withId(
            batch(
                statement("INSERT INTO payments (n) VALUES ($1) RETURNING id", n),
                statement("UPDATE totals SET n = n + 1 WHERE k = $1", total)));
    SqlExecuteResponse response = tryCall(caller, request);
    if (response == null) {
      retries.incrementAndGet();
      response =
          Eventually.matches(
                  "the retry succeeds",
                  Duration.ofSeconds(90),
                  () -> Optional.ofNullable(tryCall(second, request)),
                  Optional::isPresent)
              .orElseThrow();
    }
    return response.getResults(0).getRows(0).getValues(0).getText();
  }

  /// Returns null if the call should be sent again.
  private static @Nullable SqlExecuteResponse tryCall(
      SqlCaller caller, SqlExecuteRequest.Builder request) {
    try {
      return caller.call(request);
    } catch (StatusRuntimeException e) {
      assertThat(SqlCaller.sqlState(e)).as(e.getMessage()).isIn(TRANSIENT);
      return null;
    }
  }

  /// First, because an erasure would wait for what a killed router has left.
  @Order(1)
  @Test
  void anErasureRemovesStoredResponsesAndRefusesTheirIds() throws Exception {
    String marker = "Qx7storedLm2Pz";
    first.run("CREATE TABLE people (k int PRIMARY KEY)");
    var request = withId(request("INSERT INTO people VALUES (1) RETURNING $1::text", marker));
    assertThat(first.value(request)).isEqualTo(marker);
    Eventually.holds("the response is on disk", () -> !filesWith(marker).isEmpty());

    var _ = Erasures.erase(cluster);

    assertThat(filesWith(marker)).isEmpty();
    second.fails("55000", request);
  }

  private static List<Path> filesWith(String marker) {
    return FileSearch.filesContaining(cluster.directory(), marker);
  }

  @Test
  void valuesOfATablespaceAreNotStored() {
    first.run(
        "CREATE TABLESPACE eu WITH (labels = 'region=eu')",
        "CREATE TABLE pinned (k text PRIMARY KEY) TABLESPACE eu",
        "CREATE FUNCTION peek() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN (TABLE pinned); END'");
    String insert = "INSERT INTO pinned VALUES ('private')";

    first.fails("0A000", withId(request(insert + " RETURNING k")));
    assertReplayed(request(insert));
    first.fails("0A000", withId(request("SELECT peek()")));
    assertReplayed(request("SELECT 1"));

    var duplicate = withId(request(insert));
    assertThat(detail(first.fails("23505", duplicate)).getDetail()).contains("private");
    assertThat(detail(second.fails("23505", duplicate)).toString()).doesNotContain("private");
  }
}
