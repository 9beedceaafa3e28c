package io.halcyon.cli.output;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import org.slf4j.event.KeyValuePair;

/// Writes an event as one line of text, followed by its stack trace: `time LEVEL Logger - message
/// key="value"`. Control characters are escaped everywhere, and quotes and backslashes in values,
/// so users' text can forge neither a line nor a field. Thread-safe once configured.
public final class TextLogEncoder extends EncoderBase<ILoggingEvent> {
  private boolean brief;

  /// Leaves out time, logger and stack trace, for a command's warnings.
  public void setBrief(boolean brief) {
    this.brief = brief;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    StringJoiner fields = new StringJoiner(" ");
    if (event.getKeyValuePairs() != null) {
      for (KeyValuePair field : event.getKeyValuePairs()) {
        String value = String.valueOf(field.value).replace("\\", "\\\\").replace("\"", "\\\"");
        fields.add(field.key + "=\"" + value + '"');
      }
    }
    StringBuilder text = new StringBuilder();
    line(text, heading(event) + event.getFormattedMessage() + " " + fields);
    if (!brief && event.getThrowableProxy() != null) {
      trace(text, "", event.getThrowableProxy());
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  private String heading(ILoggingEvent event) {
    if (brief) {
      return event.getLevel() + ": ";
    }
    String logger = event.getLoggerName();
    return "%s %-5s %s - "
        .formatted(
            JsonLogEncoder.TIME.format(event.getInstant()),
            event.getLevel(),
            logger.substring(logger.lastIndexOf('.') + 1));
  }

  private static void trace(StringBuilder text, String label, IThrowableProxy thrown) {
    line(text, label + thrown.getClassName() + ": " + thrown.getMessage());
    StackTraceElementProxy[] frames = thrown.getStackTraceElementProxyArray();
    for (int i = 0; i < frames.length - thrown.getCommonFrames(); i++) {
      line(text.append('\t'), frames[i].getSTEAsString());
    }
    if (thrown.getCommonFrames() > 0) {
      line(text.append('\t'), "... " + thrown.getCommonFrames() + " common frames omitted");
    }
    for (IThrowableProxy suppressed : thrown.getSuppressed()) {
      trace(text.append('\t'), "Suppressed: ", suppressed);
    }
    if (thrown.getCause() != null) {
      trace(text, "Caused by: ", thrown.getCause());
    }
  }

  private static void line(StringBuilder text, String line) {
    text.append(ControlCharacters.oneLine(line)).append('\n');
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
