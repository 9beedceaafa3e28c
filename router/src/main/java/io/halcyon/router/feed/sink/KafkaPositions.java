package io.halcyon.router.feed.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Stores the position of a Kafka feed as the last committed record of the compacted topic
/// `TOPIC.position`.
///
/// Methods throw `KafkaException`. Not thread-safe.
final class KafkaPositions {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ObjectMapper JSON = new ObjectMapper();

  /// Kafka compacts only closed segments, and each start reads all uncompacted records.
  private static final Map<String, String> COMPACTED =
      Map.of("cleanup.policy", "compact", "segment.ms", "3600000");

  private final String topic;
  private final TopicPartition own;
  private final String follows;

  /// @param follows the feed's definition, as JSON; a topic holds only one feed
  KafkaPositions(String topic, String follows) {
    this.topic = topic;
    this.own = new TopicPartition(topic + ".position", 0);
    this.follows = follows;
  }

  /// Creates the two topics if they are missing, and returns the position; empty for a new feed.
  /// Earlier writers must have been fenced.
  ///
  /// @throws IOException if the topic holds another feed
  String recover(Properties settings) throws IOException {
    long end;
    try (Admin admin = Admin.create(settings)) {
      Set<String> there = await(admin.listTopics().names());
      create(admin, there, new NewTopic(topic, Optional.empty(), Optional.empty()));
      if (create(
          admin,
          there,
          new NewTopic(own.topic(), Optional.of(1), Optional.empty()).configs(COMPACTED))) {
        return "";
      }
      // A read-committed consumer's end offset stops before a transaction whose commit marker has
      // not arrived yet.
      end =
          await(admin.listOffsets(Map.of(own, OffsetSpec.latest())).partitionResult(own)).offset();
    }
    JsonNode last = JSON.readTree(lastBefore(end, settings));
    if (!last.isMissingNode() && !last.path("follows").equals(JSON.readTree(follows))) {
      throw new SinkMismatchException(
          topic + " holds another feed: use another topic for this one");
    }
    return last.path("position").asText();
  }

  /// Returns whether the topic is new.
  private static boolean create(Admin admin, Set<String> there, NewTopic wanted) {
    if (there.contains(wanted.name())) {
      return false;
    }
    try {
      await(admin.createTopics(List.of(wanted)).all());
      return true;
    } catch (TopicExistsException _) {
      return false;
    }
  }

  private static <T> T await(KafkaFuture<T> answer) {
    try {
      return answer.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof KafkaException cause ? cause : e;
    }
  }

  private String lastBefore(long end, Properties settings) throws IOException {
    Properties committed = new Properties();
    committed.putAll(settings);
    committed.setProperty("isolation.level", "read_committed");
    committed.setProperty("enable.auto.commit", "false");
    long deadline = SystemClock.INSTANCE.monotonicNanos() + TIMEOUT.toNanos();
    String last = "";
    try (var reader =
        new KafkaConsumer<>(committed, new StringDeserializer(), new StringDeserializer())) {
      reader.assign(List.of(own));
      reader.seekToBeginning(List.of(own));
      boolean expired = reader.position(own) > 0;
      while (reader.position(own) < end) {
        if (SystemClock.INSTANCE.monotonicNanos() - deadline > 0) {
          throw new TimeoutException(own.topic() + " cannot be read to its end");
        }
        for (var record : reader.poll(POLL)) {
          last = record.value();
        }
      }
      if (last.isEmpty() && expired) {
        throw new SinkMismatchException(
            own.topic()
                + " has lost the feed's position; it needs cleanup.policy=compact. Delete it to "
                + "start over");
      }
    }
    return last;
  }

  /// Returns the record that stores a new position.
  ProducerRecord<byte[], byte[]> at(String position) {
    String state = FeedLines.state(follows, position).toString();
    return new ProducerRecord<>(
        own.topic(), own.partition(), topic.getBytes(UTF_8), state.getBytes(UTF_8));
  }
}
