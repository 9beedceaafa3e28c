package io.halcyon.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import io.halcyon.core.id.NodeId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

class JsonLogEncoderTest {
  private final LoggingEvent event = new LoggingEvent();

  JsonLogEncoderTest() {
    event.setInstant(Instant.EPOCH);
    event.setLevel(Level.WARN);
    event.setMessage("node declared down");
    event.setLoggerName("SystemLeader");
    event.setThreadName("main");
  }

  private String line() {
    return new String(new JsonLogEncoder().encode(event), UTF_8);
  }

  @Test
  void anEventIsOneFlatObject() {
    event.setKeyValuePairs(
        List.of(new KeyValuePair("node", new NodeId(2)), new KeyValuePair("level", 3)));
    assertThat(line())
        .isEqualTo(
            """
            {"time":"1970-01-01T00:00:00.000Z","level":"WARN","message":"node declared down",\
            "node":"n2","level_":3,"logger":"SystemLeader","thread":"main"}
            """);
  }

  @Test
  void aStackTraceStaysOnTheLine() {
    event.setThrowableProxy(new ThrowableProxy(new IllegalStateException("no\nway")));
    assertThat(line()).hasLineCount(1).contains("\"error\":\"java.lang.IllegalStateException: no");
  }
}
