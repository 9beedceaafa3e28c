package io.halcyon.cli.output;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.slf4j.event.KeyValuePair;

/// Writes a log event as one flat JSON object per line, which log collectors index without
/// configuration: `time`, `level`, `message`, the event's own fields, `logger`, `thread`, and
/// `error` with a stack trace. Logback's own JSON encoder puts the fields in a list and writes
/// times as numbers. Thread-safe.
public final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

  @Override
  public byte[] encode(ILoggingEvent event) {
    Row row =
        Row.of("time", TIME.format(event.getInstant()))
            .with("level", event.getLevel())
            .with("message", event.getFormattedMessage());
    if (event.getKeyValuePairs() != null) {
      for (KeyValuePair field : event.getKeyValuePairs()) {
        row.with(row.fields().containsKey(field.key) ? field.key + "_" : field.key, field.value);
      }
    }
    row.with("logger", event.getLoggerName()).with("thread", event.getThreadName());
    if (event.getThrowableProxy() != null) {
      row.with("error", ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }
    return (ControlCharacters.inJson(Printer.json(row)) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }
}
