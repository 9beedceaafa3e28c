package io.halcyon.cli.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.client.FeedEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
  private static final Logger log = LoggerFactory.getLogger(KafkaSink.class);

  /// Just below what a broker takes as one request by default; the topic sets the real limit.
  private static final int RECORD_BYTES_MAX = 99 << 20;

  /// A transaction stays open while the cluster fails over. A batch in flight behind a rejected one
  /// would be retried until it times out, and the transaction could not be aborted meanwhile.
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "transaction.timeout.ms",
          "600000",
          "max.in.flight.requests.per.connection",
          "1",
          "max.request.size",
          Integer.toString(RECORD_BYTES_MAX),
          "buffer.memory",
          Integer.toString(RECORD_BYTES_MAX));

  private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(5);

  private final String topic;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaFailures failures;
  private final KafkaPositions positions;
  private final int partitions;
  private final Thread atExit = Thread.ofPlatform().name("halcyon-feed-end").unstarted(this::abort);
  private String position;
  private long bytes;
  private volatile boolean inTransaction;

  private KafkaSink(
      String topic, String follows, Properties settings, KafkaProducer<byte[], byte[]> producer)
      throws IOException {
    this.topic = topic;
    this.producer = producer;
    this.failures = new KafkaFailures(topic);
    producer.initTransactions();
    this.positions = new KafkaPositions(topic, follows);
    this.position = positions.recover(settings);
    this.partitions = producer.partitionsFor(topic).size();
    // A signal is how a feed usually ends.
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /// Takes a topic over, new or not.
  ///
  /// @param follows what the feed is of, as JSON
  /// @param settings of Kafka's clients
  /// @param again whether these settings have been used before
  /// @throws SinkBlockedException if Kafka does not answer
  /// @throws IOException if Kafka refuses, or the topic keeps another feed
  static FeedSink open(String topic, String follows, Properties settings, boolean again)
      throws IOException {
    Properties own = new Properties();
    own.putAll(DEFAULTS);
    own.putAll(settings);
    own.setProperty("transactional.id", "halcyon-feed-" + topic);
    try {
      var producer = new KafkaProducer<>(own, new ByteArraySerializer(), new ByteArraySerializer());
      try {
        return new KafkaSink(topic, follows, settings, producer);
      } catch (IOException | RuntimeException e) {
        producer.close(Duration.ZERO);
        throw e;
      }
    } catch (KafkaException e) {
      throw new KafkaFailures(topic).ofOpening(e, again);
    }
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
    String subject = Printer.json(key);
    var record =
        new ProducerRecord<>(
            topic, partition, subject.getBytes(UTF_8), Printer.json(line).getBytes(UTF_8));
    long recordBytes = (long) record.key().length + record.value().length;
    bytes += recordBytes;
    try {
      begin();
      // The commit fails if this does.
      var _ = producer.send(record, failures.watch(subject, recordBytes));
    } catch (KafkaException e) {
      throw failures.of(e);
    }
  }

  /// Only with the first record: closing a producer with an empty transaction waits out its
  /// timeout.
  private void begin() {
    if (!inTransaction) {
      producer.beginTransaction();
      inTransaction = true;
    }
  }

  @Override
  public void advance(String behind) throws IOException {
    try {
      begin();
      var _ = producer.send(positions.at(behind));
      producer.commitTransaction();
      inTransaction = false;
    } catch (KafkaException e) {
      throw failures.of(e);
    }
    position = behind;
    bytes = 0;
  }

  /// Aborts an open transaction, which would hold up all `read_committed` consumers until it times
  /// out. Any thread.
  private void abort() {
    boolean interrupted = Thread.interrupted();
    try {
      if (inTransaction) {
        // Closing alone would first wait for the records behind a rejected one.
        var _ = Thread.ofPlatform().daemon().start(this::abortTransaction).join(ABORT_TIMEOUT);
      }
    } catch (InterruptedException _) {
      interrupted = true;
    } finally {
      producer.close(ABORT_TIMEOUT);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void abortTransaction() {
    try {
      producer.abortTransaction();
    } catch (KafkaException | IllegalStateException e) {
      // Fenced, unreachable or committing: closing, the next process or the timeout ends it.
      log.atDebug().setCause(e).log("the Kafka transaction was not aborted");
    }
  }

  @Override
  public void close() {
    abort();
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException _) {
      // The process is ending, and the hook has run or is running.
    }
  }
}
