package io.halcyon.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.HalcyonClient;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.HalcyonTest;
import io.halcyon.testkit.WithSpreadTables;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Bulk data reaches a real cluster as files, as the nodes' metrics count them.
@HalcyonTest(shards = 2)
@WithSpreadTables
class IngestionIT {
  private static final int ROWS = 6_000;
  private static final String TEXT = "x".repeat(1_000);
  private static final int BATCH_BYTES_MAX = 2 << 20;

  private final EmbeddedCluster cluster;
  @TempDir Path directory;

  IngestionIT(EmbeddedCluster cluster) {
    this.cluster = cluster;
  }

  private String halcyon(String... words) {
    var out = new ByteArrayOutputStream();
    String[] all =
        Stream.concat(Stream.of(words), Stream.of("--router=" + cluster.routerAddress()))
            .toArray(String[]::new);
    int code;
    try (Terminal terminal = Terminal.of(new ByteArrayInputStream(new byte[0]), out, out, false)) {
      code = Run.execute(terminal, all);
    }
    assertThat(code).as(out.toString(UTF_8)).isZero();
    return out.toString(UTF_8).strip();
  }

  private String sql(String statements) {
    return halcyon("sql", "-o", "csv", "-e", statements);
  }

  private List<String> metrics() throws IOException {
    List<String> lines = new ArrayList<>();
    for (EmbeddedNode node : cluster.nodes()) {
      try (var page =
          URI.create("http://" + node.config().httpListen() + "/metrics").toURL().openStream()) {
        new String(page.readAllBytes(), UTF_8).lines().forEach(lines::add);
      }
    }
    return lines;
  }

  private static double sum(List<String> metrics, String name) {
    String prefix = "halcyon_replica_" + name + "{";
    return metrics.stream()
        .filter(line -> line.startsWith(prefix))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  /// The last batches of a part may be too small for files, and a stalled follower fails a staging.
  private void assertBypassesTheLog(Runnable load) throws IOException {
    List<String> before = metrics();
    load.run();
    List<String> after = metrics();
    ToDoubleFunction<String> growth = name -> sum(after, name) - sum(before, name);
    double failures = growth.applyAsDouble("staging_failures_total");
    assertThat(growth.applyAsDouble("ingested_bytes_count") + failures).isGreaterThanOrEqualTo(3);
    assertThat(growth.applyAsDouble("entry_bytes_sum"))
        .isPositive()
        .isLessThan(ROWS * TEXT.length() / 2.0 + failures * BATCH_BYTES_MAX);
  }

  @Test
  void aTableIsCopiedIndexedAndRestored() throws IOException {
    String rows =
        IntStream.range(0, ROWS)
            .mapToObj(i -> i + "\t" + i + TEXT + "\n")
            .collect(Collectors.joining());
    Path script =
        Files.writeString(
            directory.resolve("load.sql"),
            "BEGIN;\nCREATE TABLE t (id int PRIMARY KEY, v text);\nCOPY t FROM stdin;\n"
                + rows
                + "\\.\nCOMMIT;\n");
    Path full = directory.resolve("full");
    Path later = directory.resolve("later");

    assertBypassesTheLog(() -> halcyon("sql", "-f", script.toString()));
    halcyon("backup", "create", "--to=" + full);
    assertBypassesTheLog(() -> sql("CREATE UNIQUE INDEX by_v ON t (v)"));
    halcyon("backup", "create", "--to=" + later, "--incremental-from=" + full);
    assertThatThrownBy(() -> sql("CREATE UNIQUE INDEX ON t ((id % 5999), right(v, 900))"))
        .hasMessageContaining("duplicate");
    sql("DROP TABLE t");
    assertBypassesTheLog(() -> halcyon("restore", "--from=" + later, "--table=t"));

    sql("SELECT bt_index_check('by_v'::regclass)");
    assertThat(sql("SELECT count(*) FROM t WHERE v = id || repeat('x', 1000)"))
        .endsWith("\n" + ROWS);
  }

  @Test
  void aLoadGoesOnAcrossASplit() throws IOException {
    double files = sum(metrics(), "ingested_bytes_count");
    var load =
        CompletableFuture.runAsync(() ->
            sql(
                "CREATE TABLE halves AS SELECT i, repeat('x', 1000) v FROM generate_series(1, 20000) i"));
    while (!load.isDone() && sum(metrics(), "ingested_bytes_count") == files) {
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
    var _ = cluster.splitShard(1);
    load.join();

    assertThat(sql("SELECT count(*), count(DISTINCT i) FROM halves")).endsWith("20000,20000");
    sql("DROP TABLE halves");
  }

  @Test
  void pairsAreRestoredShardByShard() throws IOException {
    String value = TEXT.repeat(300);
    List<String> keys = IntStream.range(100, 150).mapToObj(i -> "pair/" + i).toList();
    HalcyonClient client = cluster.client();
    keys.forEach(key -> client.put(key, key + value));
    halcyon("backup", "create", "--to=" + directory.resolve("pairs"), "--prefix=pair/");
    keys.forEach(client::delete);

    assertBypassesTheLog(() -> halcyon("restore", "--from=" + directory.resolve("pairs")));

    assertThat(keys).allMatch(key -> client.get(key).orElseThrow().text().equals(key + value));
  }
}
