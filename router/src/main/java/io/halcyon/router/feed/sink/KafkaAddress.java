package io.halcyon.router.feed.sink;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A sink address of the form `kafka://HOST:PORT[,HOST:PORT]/TOPIC`. This class does not depend on
/// the Kafka client, which may be absent.
public record KafkaAddress(String brokers, String topic) {
  public static final String SCHEME = "kafka://";
  public static final String NO_CLIENT =
      "Kafka's client is not a part of Halcyon: set HALCYON_CLASSPATH to a kafka-clients jar; each Kafka has one in libs/";
  private static final long CALL_MILLIS_MIN = 10_000;
  private static final long CALL_MILLIS_MAX = 60_000;
  private static final Pattern FORM =
      Pattern.compile(SCHEME + "([^/@]+:[0-9]+)/([A-Za-z0-9._-]{1,240})");

  public static Optional<KafkaAddress> parse(String typed) {
    Matcher parts = FORM.matcher(typed);
    return parts.matches()
        ? Optional.of(new KafkaAddress(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  /// Returns whether Kafka's client is on the class path.
  public static boolean hasClient() {
    return KafkaAddress.class.getResource("/org/apache/kafka/clients/producer/KafkaProducer.class") != null;
  }

  /// Returns a factory that opens the topic for a feed with {@link KafkaSink#open}.
  ///
  /// @param follows the feed's definition, as JSON
  /// @param config the properties of the Kafka clients
  /// @param timeout the feed's retry timeout, which no single call should exceed by much
  /// @throws IOException if the Kafka client is absent
  public FeedSink.Opener opener(String follows, Properties config, Duration timeout)
      throws IOException {
    if (!hasClient()) {
      throw new IOException(NO_CLIENT);
    }
    Properties settings = new Properties();
    long callMillis = Math.clamp(timeout.toMillis(), CALL_MILLIS_MIN, CALL_MILLIS_MAX);
    settings.setProperty("max.block.ms", Long.toString(callMillis));
    settings.putAll(config);
    settings.setProperty("bootstrap.servers", brokers);
    return again -> KafkaSink.open(topic, follows, settings, again);
  }
}
