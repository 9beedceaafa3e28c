package io.halcyon.integration.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.KeyRange;
import io.halcyon.client.SqlSession;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.PutRequest;
import io.halcyon.proto.v1.SqlExecute;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.SqlOpen;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.rpc.trace.TraceHeader;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Traces from each kind of client down to the fsync, as a collector receives them.
@Timeout(240)
class TracesIT {
  private static final String CALLER = "00000000000000ca";
  private static final String TO_DISK = " > shard \\w+ > replica > raft replicate > fsync";
  private static final String SECRET = "hunter2";
  private static final AtomicInteger TRACES = new AtomicInteger();

  private static TraceCollector collector;
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    collector = new TraceCollector();
    String endpoint = "trace-endpoint: '" + collector.endpoint() + "'";
    cluster =
        Halcyon.cluster(1)
            .shards(2)
            .spreadTables()
            .nodeSettings(node ->
                ConfigLoader.of("node", node)
                    .file("test", "node: {" + endpoint + "}")
                    .load()
                    .value())
            .routerSettings(router ->
                ConfigLoader.of("router", router)
                    .file("test", "router: {" + endpoint + "}")
                    .load()
                    .value())
            .readyWithin(Duration.ofMinutes(2))
            .start();
    cluster
        .client()
        .sql()
        .update(
            "CREATE TABLE notes (k text PRIMARY KEY, v text); INSERT INTO notes VALUES ('a', ''); INSERT INTO notes SELECT i::text, '' FROM generate_series(1, 2000) i");
  }

  @AfterAll
  static void stop() {
    cluster.close();
    collector.close();
  }

  private static String newTrace() {
    return "00-%032x-%s-01".formatted(TRACES.incrementAndGet(), CALLER);
  }

  private static String comment(String trace) {
    return "/* " + SECRET + " */ /*route='%2Fnotes',traceparent='" + trace + "'*/";
  }

  /// Waits for a span by the pattern of its path from the caller.
  private static TraceCollector.Span await(String trace, String path) {
    Supplier<Optional<TraceCollector.Span>> found =
        () ->
            collector.spans(trace).stream()
                .filter(span -> collector.path(span).matches(CALLER + " > " + path))
                .findAny();
    Eventually.holds(path, () -> found.get().isPresent());
    assertThat(collector.spans(trace))
        .noneMatch(span -> span.raw().contains(SECRET) || span.nanos() < 0);
    return found.get().orElseThrow();
  }

  @Test
  void theJavaClientPassesItsContextWithEveryKindOfCall() {
    AtomicReference<String> current = new AtomicReference<>("");
    Map<String, String> paths = new LinkedHashMap<>();
    Consumer<String> expect =
        path -> {
          current.set(newTrace());
          paths.put(current.get(), path);
        };
    try (HalcyonClient client =
        HalcyonClient.builder()
            .routers(cluster.endpoints())
            .timeout(Duration.ofMinutes(1))
            .traceparent(current::get)
            .build()) {
      expect.accept("kv put" + TO_DISK);
      client.put(SECRET, SECRET);
      expect.accept("kv get > shard get > replica");
      assertThat(client.get(SECRET)).isPresent();
      expect.accept("kv transaction" + TO_DISK);
      client.transact(txn -> {
        txn.put(SECRET, SECRET);
        return true;
      });
      expect.accept("halcyon.v1.Kv/DeleteRange" + TO_DISK);
      client.deleteRange(KeyRange.prefix(SECRET));
      expect.accept("sql" + TO_DISK);
      client.sql().update("INSERT INTO notes VALUES ($1, $1)", SECRET);
      expect.accept("sql > shard shard_fragment > replica");
      client.sql().query("SELECT count(*) FROM notes");
      current.set("malformed");
      assertThat(client.get(SECRET)).isEmpty();
    }
    paths.forEach(TracesIT::await);
  }

  @Test
  void grpcMetadataNamesTheParent() {
    String unary = newTrace();
    String stream = newTrace();
    ManagedChannel channel =
        Grpc.newChannelBuilder(cluster.routerAddress(), InsecureChannelCredentials.create())
            .build();
    try {
      var _ =
          KvGrpc.newBlockingStub(TraceHeader.attach(channel, unary))
              .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
      var session =
          TraceHeader.attach(channel, stream)
              .newCall(SqlGrpc.getSessionMethod(), CallOptions.DEFAULT);
      session.start(new ClientCall.Listener<>() {}, new Metadata());
      session.request(100);
      session.sendMessage(
          SqlRequest.newBuilder().setId(1).setOpen(SqlOpen.getDefaultInstance()).build());
      session.sendMessage(
          SqlRequest.newBuilder()
              .setId(2)
              .setExecute(SqlExecute.newBuilder().setSql("SELECT v FROM notes WHERE k = 'a'"))
              .build());

      await(unary, "halcyon.v1.Kv/Put" + TO_DISK);
      await(stream, "sql > shard read > replica");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aCommentedStatementShowsItsLockWaitAndItsCommit() throws Exception {
    String trace = newTrace();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        Connection waiter = Jdbc.connect(cluster);
        SqlSession holder = cluster.client().sql().open()) {
      holder.update("BEGIN");
      holder.query("SELECT v FROM notes WHERE k = 'a' FOR UPDATE");
      waiter.setAutoCommit(false);
      Future<Integer> update =
          threads.submit(() ->
              waiter
                  .createStatement()
                  .executeUpdate(
                      "UPDATE notes SET v = '" + SECRET + "' WHERE k = 'a' " + comment(trace)));
      Eventually.holds(
          "it waits",
          () ->
              !cluster
                  .client()
                  .sql()
                  .query("SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'")
                  .isEmpty());
      holder.update("ROLLBACK");
      assertThat(update.get()).isOne();
      waiter.commit();
    }

    assertThat(await(trace, "sql > lock wait row").nanos()).isPositive();
    await(trace, "sql" + TO_DISK);
    Eventually.holds(
        "the statement and its commit have the tags and the application",
        () ->
            collector.spans(trace).stream()
                    .map(TraceCollector.Span::raw)
                    .filter(raw -> raw.contains("halcyon.tag.route") && raw.contains("/notes"))
                    .filter(raw -> raw.contains("PostgreSQL JDBC Driver"))
                    .count()
                == 2);
  }

  @Test
  void spansContainNoPasswordsOrErrorMessages() throws SQLException {
    String role = newTrace();
    String error = newTrace();
    try (Connection connection = Jdbc.connect(cluster);
        var statement = connection.createStatement()) {
      statement.execute(comment(role) + " CREATE ROLE ann PASSWORD '" + SECRET + "'");
      assertThatThrownBy(() ->
              statement.execute(
                  "SELECT (k || '" + SECRET + "')::int FROM notes" + comment(error) + ";"))
          .hasMessageContaining(SECRET);
    }

    assertThat(await(role, "sql").raw()).contains("CREATE ROLE ann PASSWORD ?");
    assertThat(await(error, "sql").raw()).contains("22P02");
  }
}
