package io.halcyon.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.output.Row;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.HalcyonTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// From a real cluster into a real Kafka.
@HalcyonTest(shards = 2)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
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
    return new KafkaAddress(kafka.address(), topic).open(follows, null);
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
    FeedCommandIT.feed(cluster, command);
    sql.update("UPDATE visits SET page = 'b'");
    FeedCommandIT.feed(cluster, command);
    sql.update("ALTER TABLE visits ADD seen boolean");
    sql.update("DELETE FROM visits");
    FeedCommandIT.feed(cluster, command);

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
  void aNewProcessFencesTheOldOneAndUndoesWhatThatHadBegun() throws Exception {
    var first = new TopicPartition("fenced", 0);
    try (FeedSink old = open("fenced", FOLLOWS)) {
      old.write(Row.of("n", 1));
      old.advance("one");
      old.write(Row.of("n", 2));
      // Two lines, and the marker of a commit between them.
      while (kafka.end(first) < 3) {
        Thread.onSpinWait();
      }
      try (FeedSink next = open("fenced", FOLLOWS)) {
        assertThat(next.position()).isEqualTo("one");
        assertThatThrownBy(() -> old.advance("two")).isInstanceOf(IOException.class);
        next.write(Row.of("n", 2));
        next.advance("two");
      }
    }
    assertThat(kafka.committed("fenced"))
        .filteredOn(r -> r.partition() == 0)
        .extracting(ConsumerRecord::value)
        .containsExactly("{\"n\":1}", "{\"n\":2}");
  }

  @Test
  void aLineThatKafkaRefusesIsNotPassedOver() throws IOException {
    try (FeedSink sink = open("large", FOLLOWS)) {
      sink.advance("before");
      assertThatThrownBy(
              () -> {
                sink.write(Row.of("text", "x".repeat(2 << 20)));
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
}
