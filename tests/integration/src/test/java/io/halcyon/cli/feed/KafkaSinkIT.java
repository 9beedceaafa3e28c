package io.halcyon.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.destination.DestinationsConfig;
import io.halcyon.router.feed.sink.FeedSink;
import io.halcyon.router.feed.sink.KafkaAddress;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.HalcyonTest;
import io.halcyon.testkit.WithSpreadTables;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// From a real cluster into a real Kafka.
@HalcyonTest(nodes = 1, shards = 2)
@WithSpreadTables
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("release")
class KafkaSinkIT {
  private static final String FOLLOWS = "{\"tables\":[\"t\"]}";
  private static KafkaBroker kafka;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    kafka = new KafkaBroker(directory);
  }

  @AfterAll
  static void stop() {
    kafka.close();
  }

  private static FeedSink open(String topic, String follows) throws IOException {
    return new KafkaAddress(kafka.address(), topic)
        .opener(follows, new Properties(), Duration.ofMinutes(1))
        .open(false);
  }

  /// The command, running in the background.
  private record Running(CompletableFuture<Integer> exit, ByteArrayOutputStream err) {
    static Running feed(EmbeddedCluster cluster, String table, String... more) {
      List<String> words = new ArrayList<>(List.of("feed", table, "--resolved=100ms"));
      words.add("--router=" + cluster.routerAddress());
      words.add("--to=kafka://" + kafka.address() + "/" + table);
      words.addAll(List.of(more));
      var err = new ByteArrayOutputStream();
      Terminal terminal =
          Terminal.of(InputStream.nullInputStream(), OutputStream.nullOutputStream(), err, false);
      return new Running(
          CompletableFuture.supplyAsync(
              () -> HalcyonCommand.line(terminal, "feed").execute(words.toArray(String[]::new)),
              Thread.ofPlatform().daemon()::start),
          err);
    }

    String said() {
      return err.toString(UTF_8);
    }

    void awaitMessage(String part) throws InterruptedException {
      Eventually.holds(part, () -> said().contains(part) || exit.isDone());
      assertThat(said()).contains(part);
    }
  }

  /// Returns the ids of the rows whose changes are committed.
  private static List<String> ids(String topic) throws Exception {
    return kafka.committed(topic).stream()
        .filter(record -> !record.key().equals("{}"))
        .map(record -> record.key().replaceAll("\\D", ""))
        .toList();
  }

  @Test
  void aTopicHasEachChangeOnceAndInItsRowsOrderOverAllRuns(EmbeddedCluster cluster)
      throws Exception {
    String[] command = {
      "visits", "--initial-scan", "--until=now", "--to=kafka://" + kafka.address() + "/visits"
    };
    var sql = cluster.client().sql();
    sql.update("CREATE TABLE visits (id int PRIMARY KEY, page text)");
    sql.update("INSERT INTO visits SELECT generate_series(1, 30), 'a'");
    FeedCommandIT.feedAt(cluster.routerAddress(), command);
    sql.update("UPDATE visits SET page = 'b'");
    FeedCommandIT.feedAt(cluster.routerAddress(), command);
    sql.update("ALTER TABLE visits ADD seen boolean");
    sql.update("DELETE FROM visits");
    FeedCommandIT.feedAt(cluster.routerAddress(), command);

    var records = kafka.committed("visits");
    for (int id = 1; id <= 30; id++) {
      String key = "{\"table\":\"visits\",\"key\":{\"id\":" + id + "}}";
      int partition =
          records.stream().filter(r -> r.key().equals(key)).findFirst().orElseThrow().partition();
      assertThat(records)
          .filteredOn(
              r -> r.key().equals(key) || (r.key().equals("{}") && r.partition() == partition))
          .extracting(r -> r.value().replaceAll("\\{\"(?:op\":\")?(\\w+).*", "$1"))
          .endsWith("resolved")
          .filteredOn(kind -> !kind.equals("resolved"))
          .containsExactly("read", "update", "alter", "delete");
    }
    assertThat(records)
        .filteredOn(r -> !r.key().equals("{}"))
        .extracting(ConsumerRecord::partition)
        .containsOnly(0, 1, 2);
  }

  @Test
  void aNewProcessFencesTheOldOneAndAbortsItsTransaction() throws Exception {
    var first = new TopicPartition("fenced", 0);
    try (FeedSink old = open("fenced", FOLLOWS)) {
      old.write("{\"n\":1}");
      old.advance("one");
      old.write("{\"n\":2}");
      // Two lines, and the marker of a commit between them.
      Eventually.holds("three records", () -> kafka.end(first) >= 3);
      try (FeedSink next = open("fenced", FOLLOWS)) {
        assertThat(next.position()).isEqualTo("one");
        assertThatThrownBy(() -> old.advance("two")).isInstanceOf(IOException.class);
        next.write("{\"n\":2}");
        next.advance("two");
      }
    }
    assertThat(kafka.committed("fenced"))
        .filteredOn(r -> r.partition() == 0)
        .extracting(ConsumerRecord::value)
        .containsExactly("{\"n\":1}", "{\"n\":2}");
  }

  @Test
  void aRecordThatKafkaRefusesIsNotSkipped() throws IOException {
    try (FeedSink sink = open("large", FOLLOWS)) {
      sink.advance("before");
      assertThatThrownBy(
              () -> {
                sink.write("x".repeat(2 << 20));
                sink.advance("behind");
              })
          .isInstanceOf(IOException.class)
          .hasMessageContaining("larger than");
    }
    try (FeedSink sink = open("large", FOLLOWS)) {
      assertThat(sink.position()).isEqualTo("before");
    }
  }

  @Test
  void aTopicKeepsOneFeed() throws IOException {
    try (FeedSink sink = open("taken", FOLLOWS)) {
      sink.advance("one");
    }
    assertThatThrownBy(() -> open("taken", "{}")).hasMessageContaining("another topic");
  }

  @Test
  void closingAbortsTheOpenTransaction() throws Exception {
    try (FeedSink sink = open("closed", FOLLOWS)) {
      sink.write("{\"n\":1}");
      Eventually.holds("a record", () -> kafka.end(new TopicPartition("closed", 0)) >= 1);
    }
    assertThat(kafka.transaction("halcyon-feed-closed"))
        .isIn(TransactionState.PREPARE_ABORT, TransactionState.COMPLETE_ABORT);
    assertThat(kafka.committed("closed")).isEmpty();
  }

  @Test
  void aJobWritesEachChangeOnceAcrossAnOutageAndARouterRestart(@TempDir Path directory)
      throws Exception {
    Path settings = Files.writeString(directory.resolve("client"), "compression.type=gzip");
    var destinations =
        new DestinationsConfig(
            Map.of("events", "kafka://" + kafka.address() + "/shop."),
            Map.of("events", settings.toString()),
            Map.of(),
            Map.of(),
            Map.of());
    try (EmbeddedCluster own =
        Halcyon.cluster(1).routerSettings(usual -> usual.withDestinations(destinations)).start()) {
      var sql = own.client().sql();
      sql.update("CREATE TABLE jobbed (id int PRIMARY KEY)");
      sql.update("INSERT INTO jobbed VALUES (1)");
      var _ =
          sql.query(
              "CREATE FEED FOR TABLE jobbed TO events 'jobbed' WITH (initial_scan, resolved = '100ms')");
      Eventually.holds(
          "the scan", () -> !sql.query("SELECT FROM halcyon_jobs WHERE rows_done = 1").isEmpty());
      sql.update("INSERT INTO jobbed VALUES (2)");
      kafka.close();
      try {
        sql.update("INSERT INTO jobbed VALUES (3)");
      } finally {
        kafka.restart();
      }
      own.stopRouter();
      own.startRouter();
      own.awaitReady(Duration.ofMinutes(1));
      sql.update("INSERT INTO jobbed VALUES (4)");

      Eventually.holds("the last row", () -> ids("shop.jobbed").contains("4"));
      assertThat(ids("shop.jobbed")).containsExactlyInAnyOrder("1", "2", "3", "4");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "lz4", "snappy", "zstd"})
  void everyCompressionWorks(String type) throws Exception {
    Properties config = new Properties();
    config.setProperty("compression.type", type);
    var opener =
        new KafkaAddress(kafka.address(), type).opener(FOLLOWS, config, Duration.ofMinutes(1));
    try (FeedSink sink = opener.open(false)) {
      sink.write("{\"n\":1}");
      sink.advance("one");
    }
    assertThat(kafka.committed(type)).hasSize(KafkaBroker.PARTITIONS);
  }

  @Test
  void aRowOverTheLimitIsNamedAndDeliveredWhenTheLimitIsRaised(EmbeddedCluster cluster)
      throws Exception {
    var sql = cluster.client().sql();
    sql.update("CREATE TABLE scans (id int PRIMARY KEY, page text)");
    sql.update("INSERT INTO scans VALUES (1, 'a'), (2, repeat('x', 1200000)), (3, 'c')");
    String row = "{\"table\":\"scans\",\"key\":{\"id\":2}}";

    Running job = Running.feed(cluster, "scans", "--initial-scan", "--until=now");
    assertThat(job.exit().get()).isEqualTo(1);
    assertThat(job.said()).contains(row, "max.message.bytes=2097152", "Nothing was skipped");
    assertThat(kafka.transaction("halcyon-feed-scans")).isNotEqualTo(TransactionState.ONGOING);

    Running service = Running.feed(cluster, "scans", "--initial-scan");
    service.awaitMessage(row);
    kafka.limitMessages("scans", 2097152);
    sql.update("DROP TABLE scans");
    assertThat(service.exit().get()).as(service.said()).isZero();
    assertThat(ids("scans")).containsExactlyInAnyOrder("1", "2", "3");
  }

  @Test
  void feedsWaitForAnAbsentBrokerUntilTheirTimeout(EmbeddedCluster cluster, @TempDir Path directory)
      throws Exception {
    String config =
        "--kafka-config=" + Files.writeString(directory.resolve("config"), "max.block.ms=2000");
    var sql = cluster.client().sql();
    sql.update("CREATE TABLE early (id int PRIMARY KEY); CREATE TABLE late (id int PRIMARY KEY)");
    sql.update("INSERT INTO early VALUES (1)");
    FeedCommandIT.feedAt(
        cluster.routerAddress(),
        "early",
        "--initial-scan",
        "--until=now",
        "--to=kafka://" + kafka.address() + "/early");
    var positions = new TopicPartition("early.position", 0);
    long before = kafka.end(positions);
    Running early = Running.feed(cluster, "early", config);
    Eventually.holds("a new position", () -> kafka.end(positions) != before);

    kafka.close();
    Running late;
    try {
      late = Running.feed(cluster, "late", config);
      Running impatient = Running.feed(cluster, "late", config, "--kafka-patience=1ms");
      early.awaitMessage("Kafka is unavailable");
      late.awaitMessage("Kafka is unavailable");
      sql.update("INSERT INTO early VALUES (2); INSERT INTO late VALUES (3)");
      assertThat(impatient.exit().get()).isEqualTo(1);
      assertThat(impatient.said()).contains("Nothing was skipped");
    } finally {
      kafka.restart();
    }

    sql.update("DROP TABLE early, late");
    assertThat(early.exit().get()).as(early.said()).isZero();
    assertThat(late.exit().get()).as(late.said()).isZero();
    assertThat(early.said()).contains("the feed continues");
    assertThat(ids("early")).containsExactlyInAnyOrder("1", "2");
    assertThat(ids("late")).containsExactly("3");
  }
}
