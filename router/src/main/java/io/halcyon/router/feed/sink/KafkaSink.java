package io.halcyon.router.feed.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.halcyon.proto.v1.FeedEvent;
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

/// A sink that writes a change feed to a Kafka topic.
///
/// The changes and the position that follows them are written in one transaction (KIP-98), so
/// consumers with `isolation.level=read_committed` see each change exactly once. The transactional
/// ID is derived from the topic. A new process therefore fences the previous one, whose open
/// transaction is aborted.
///
/// A row's partition depends only on its key, so per-key order survives a table rename. Lines that
/// are not about a single row go to every partition.
///
/// Not thread-safe.
final class KafkaSink implements FeedSink {
  private static final Logger log = LoggerFactory.getLogger(KafkaSink.class);

  /// Just below a broker's default maximum request size. The topic sets the effective limit.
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
    // A feed is usually stopped by a signal.
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /// Opens a new or existing topic, fencing any previous writer.
  ///
  /// @param follows the feed's definition, as JSON
  /// @param settings the properties of the Kafka clients
  /// @param again whether these settings have been used before
  /// @throws SinkBlockedException if Kafka does not respond
  /// @throws IOException if Kafka rejects the request, or the topic holds another feed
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
    switch (event.getOperation()) {
      case TRUNCATE, ALTER, DROP -> write(FeedLines.change(event));
      case OPERATION_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalArgumentException("an event of no kind");
      case READ, INSERT, UPDATE, DELETE -> {
        CRC32C hash = new CRC32C();
        hash.update(event.getKey().asReadOnlyByteBuffer());
        send(
            (int) (hash.getValue() % partitions),
            FeedLines.subject(event),
            FeedLines.change(event));
      }
    }
  }

  @Override
  public void write(String line) throws IOException {
    for (int partition = 0; partition < partitions; partition++) {
      send(partition, "{}", line);
    }
  }

  private void send(int partition, String subject, String line) throws IOException {
    var record =
        new ProducerRecord<>(
            topic, partition, subject.getBytes(UTF_8), line.getBytes(UTF_8));
    long recordBytes = (long) record.key().length + record.value().length;
    bytes += recordBytes;
    try {
      begin();
      // If the send fails, the commit fails too.
      var _ = producer.send(record, failures.watch(subject, recordBytes));
    } catch (KafkaException e) {
      throw failures.of(e);
    }
  }

  /// Begins a transaction lazily, with the first record. Closing a producer with an empty
  /// transaction would block until its timeout.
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

  /// Aborts an open transaction, which would otherwise block all `read_committed` consumers until
  /// it times out. May be called from any thread.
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
      // The producer is fenced, disconnected or committing. Closing it, the next process or the
      // timeout ends the transaction.
      log.atDebug().setCause(e).log("the Kafka transaction was not aborted");
    }
  }

  @Override
  public void close() {
    abort();
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException _) {
      // The JVM is shutting down, and the hook has run or is running.
    }
  }
}
