package io.halcyon.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

/// Users' text in logs and on terminals.
class ControlCharactersTest {
  private static final String TEXT = "a\nb\r\u001b[2J\u009b«é";

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private Terminal terminal(boolean screen) {
    return new Terminal(InputStream.nullInputStream(), out, err, screen, screen);
  }

  private static LoggingEvent event(String object, Throwable... thrown) {
    var logger = new LoggerContext().getLogger("halcyon.audit");
    var event =
        new LoggingEvent(
            "",
            logger,
            Level.INFO,
            "used {}",
            thrown.length == 0 ? null : thrown[0],
            new Object[] {TEXT});
    event.setInstant(Instant.EPOCH);
    event.addKeyValuePair(new KeyValuePair("object", object));
    event.addKeyValuePair(new KeyValuePair("count", 1));
    return event;
  }

  @Test
  void aLogLineIsNeitherSplitNorGivenFields() {
    assertThat(new String(new TextLogEncoder().encode(event("t\" user=\"root\\\n")), UTF_8))
        .isEqualTo(
            """
            1970-01-01T00:00:00.000Z INFO  audit - used a\\nb\\r\\x1B[2J\\x9B«é \
            object="t\\" user=\\"root\\\\\\n" count="1"
            """);
  }

  @Test
  void theMessagesOfAStackTraceAreOneLineEach() {
    var thrown = new IllegalStateException(TEXT, new IllegalArgumentException(TEXT));
    thrown.addSuppressed(new IllegalStateException(TEXT));
    assertThat(new String(new TextLogEncoder().encode(event("t", thrown)), UTF_8).lines().skip(1))
        .allMatch(line -> line.matches("(\t|java\\.lang\\.|Caused by: )\\P{Cc}*"))
        .contains("Caused by: java.lang.IllegalArgumentException: a\\nb\\r\\x1B[2J\\x9B«é");
  }

  @Test
  void aJsonLogLineHasNoControlCharacter() {
    assertThat(new String(new JsonLogEncoder().encode(event("\u007f\u2028")), UTF_8))
        .matches("\\P{Cc}*\n")
        .contains("\"object\":\"\\u007F\\u2028\"");
  }

  @Test
  void tablesAndMessagesShowThem() {
    Terminal terminal = terminal(false);
    new Printer(terminal, OutputFormat.TABLE).rows(List.of(Row.of("key", TEXT)));
    terminal.out().println(TEXT);
    terminal.report(TEXT);
    assertThat(out.toString(UTF_8))
        .isEqualTo("KEY\na\\nb\\r\\x1B[2J\\x9B«é\na\nb\\r\\x1B[2J\\u009B«é\n");
    assertThat(err.toString(UTF_8)).isEqualTo("a\n    b\\r\\x1B[2J\\x9B«é\n");
  }

  @Test
  void dataIsExactUnlessItGoesToATerminal() {
    terminal(false).data().print(TEXT);
    assertThat(out.toString(UTF_8)).isEqualTo(TEXT);
    out.reset();
    Terminal screen = terminal(true);
    for (byte each : TEXT.getBytes(UTF_8)) {
      screen.data().write(new byte[] {each}, 0, 1);
    }
    assertThat(out.toString(UTF_8)).isEqualTo("a\nb\\r\\x1B[2J\\u009B«é");
  }
}
