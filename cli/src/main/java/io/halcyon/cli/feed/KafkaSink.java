package io.halcyon.cli.feed;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.client.FeedEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/// A topic of Kafka with a feed's lines.
///
/// Lines and the position behind them are one transaction (KIP-98), so that consumers with
/// `isolation.level=read_committed` see each change once. The transactional id is the topic's: a
/// new process fences the one before, and what that had begun is aborted.
///
/// A row's partition follows from its key alone, so that its order outlasts a new name of the
/// table. Lines that concern no single row go to every partition.
///
/// Owned by one thread.
final class KafkaSink implements FeedSink {
  /// A transaction stays open while the cluster fails over; the size is left to the topic to limit.
  private static final Map<String, String> DEFAULTS =
      Map.of("transaction.timeout.ms", "600000", "max.request.size", "33554432");

  private final String topic;
  private final KafkaProducer<String, String> producer;
  private final KafkaPositions positions;
  private final int partitions;
  private String position;
  private long bytes;

  private KafkaSink(
      String topic, String follows, Properties settings, KafkaProducer<String, String> producer)
      throws IOException {
    this.topic = topic;
    this.producer = producer;
    producer.initTransactions();
    this.positions = new KafkaPositions(topic, follows);
    this.position = positions.recover(settings);
    this.partitions = producer.partitionsFor(topic).size();
    producer.beginTransaction();
  }

  /// Takes a topic over, new or not.
  ///
  /// @param follows what the feed is of, as JSON
  /// @param settings of Kafka's clients
  /// @throws IOException if Kafka refuses or does not answer, or the topic keeps another feed
  static FeedSink open(String topic, String follows, Properties settings) throws IOException {
    Properties own = new Properties();
    own.putAll(DEFAULTS);
    own.putAll(settings);
    own.setProperty("transactional.id", "halcyon-feed-" + topic);
    try {
      var producer = new KafkaProducer<>(own, new StringSerializer(), new StringSerializer());
      try {
        return new KafkaSink(topic, follows, settings, producer);
      } catch (IOException | RuntimeException e) {
        producer.close(Duration.ZERO);
        throw e;
      }
    } catch (KafkaException e) {
      throw failed(topic, e);
    }
  }

  private static IOException failed(String topic, RuntimeException e) {
    Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
    return new IOException(
        "cannot write to Kafka's topic %s (the same command goes on where this one ended): %s"
            .formatted(topic, cause.getMessage()),
        e);
  }

  @Override
  public String position() {
    return position;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public void write(FeedEvent event) throws IOException {
    switch (event.operation()) {
      case TRUNCATE, ALTER, DROP -> write(FeedLines.json(event));
      case READ, INSERT, UPDATE, DELETE -> {
        CRC32C hash = new CRC32C();
        hash.update(event.key());
        send(
            (int) (hash.getValue() % partitions),
            FeedLines.subject(new Row(), event),
            FeedLines.json(event));
      }
    }
  }

  @Override
  public void write(Row line) throws IOException {
    for (int partition = 0; partition < partitions; partition++) {
      send(partition, new Row(), line);
    }
  }

  private void send(int partition, Row key, Row line) throws IOException {
    String value = Printer.json(line);
    bytes += value.length();
    try {
      // The commit fails if this does.
      var _ = producer.send(new ProducerRecord<>(topic, partition, Printer.json(key), value));
    } catch (KafkaException e) {
      throw failed(topic, e);
    }
  }

  @Override
  public void advance(String behind) throws IOException {
    try {
      var _ = producer.send(positions.at(behind));
      producer.commitTransaction();
      producer.beginTransaction();
    } catch (KafkaException e) {
      throw failed(topic, e);
    }
    position = behind;
    bytes = 0;
  }

  /// Leaves an open transaction to the next process, as a crash would.
  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
