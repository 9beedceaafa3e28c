package io.halcyon.router.feed.sink;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/// Translates Kafka client failures, and classifies them as transient or fatal. Being fenced is
/// fatal, because another process has taken over the topic.
///
/// Thread-safe.
final class KafkaFailures {
  private static final int KEY_CHARS_MAX = 300;

  private record Oversized(String key, long bytes, Exception refusal) {}

  private final String topic;
  private final AtomicReference<@Nullable Oversized> oversized = new AtomicReference<>();

  KafkaFailures(String topic) {
    this.topic = topic;
  }

  /// Returns a callback that remembers a record if it is the first to be refused for its size.
  /// Later records of the transaction fail with the same exception.
  Callback watch(String key, long bytes) {
    return (_, failure) -> {
      if (failure instanceof RecordTooLargeException
          || failure instanceof RecordBatchTooLargeException) {
        oversized.compareAndSet(null, new Oversized(key, bytes, failure));
      }
    };
  }

  private static List<Throwable> causes(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
  }

  /// Translates a failure to open the topic.
  ///
  /// @param again whether the same settings were accepted before. If so, a rejection means that the
  ///   brokers' names do not resolve, which can happen while the brokers are down
  IOException ofOpening(RuntimeException failure, boolean again) {
    boolean unresolved =
        causes(failure).stream()
            .anyMatch(cause ->
                cause instanceof ConfigException
                    // Match by name, because older clients do not have this class.
                    || cause.getClass().getSimpleName().equals("BootstrapResolutionException"));
    return again && unresolved ? unavailable(failure) : of(failure);
  }

  IOException of(RuntimeException failure) {
    Oversized record = oversized.get();
    if (record != null) {
      return tooLarge(record);
    }
    List<Throwable> causes = causes(failure);
    if (causes.stream().anyMatch(RetriableException.class::isInstance)) {
      return unavailable(failure);
    }
    Throwable root = causes.getLast();
    String problem =
        root instanceof Error
            ? ("a library cannot be loaded (%s). Choose another compression.type, or let"
                    + " java.io.tmpdir be a directory from which native libraries can be loaded")
                .formatted(root)
            : root.getMessage();
    return new SinkBlockedException(
        SinkBlockedException.Reason.REFUSED,
        ("cannot write to Kafka's topic %s (the same command resumes where this one "
                + "ended): %s")
            .formatted(topic, problem),
        "Kafka or its client refuses the request (%s)".formatted(root.getClass().getSimpleName()),
        failure);
  }

  private SinkBlockedException unavailable(RuntimeException failure) {
    return new SinkBlockedException(
        SinkBlockedException.Reason.UNAVAILABLE,
        "Kafka is unavailable for topic %s (%s)"
            .formatted(topic, causes(failure).getLast().getMessage()),
        "Kafka is unavailable (%s)".formatted(causes(failure).getLast().getClass().getSimpleName()),
        failure);
  }

  private SinkBlockedException tooLarge(Oversized record) {
    String key =
        record.key().length() > KEY_CHARS_MAX
            ? record.key().substring(0, KEY_CHARS_MAX) + "..."
            : record.key();
    String refusal = String.valueOf(record.refusal().getMessage());
    String remedy =
        refusal.contains("max.request.size") || refusal.contains("buffer.memory")
            ? "Raise max.request.size and buffer.memory in --kafka-config, and restart the command"
            : ("Raise the topic's limit: kafka-configs.sh --bootstrap-server BROKER --alter --topic"
                    + " %s --add-config max.message.bytes=%d")
                .formatted(topic, Long.highestOneBit(record.bytes() + 1024) * 2);
    return new SinkBlockedException(
        SinkBlockedException.Reason.TOO_LARGE,
        "the change of %s has %d bytes, which is larger than Kafka allows in topic %s (%s). %s"
            .formatted(key, record.bytes(), topic, refusal, remedy),
        "a change has %d bytes: raise max.message.bytes of topic %s, or the client's limits"
            .formatted(record.bytes(), topic),
        record.refusal());
  }
}
