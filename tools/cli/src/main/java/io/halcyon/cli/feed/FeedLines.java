package io.halcyon.cli.feed;

import io.halcyon.cli.output.Bytes;
import io.halcyon.cli.output.RawJson;
import io.halcyon.cli.output.Row;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedEvent;
import io.halcyon.core.hlc.HlcTimestamp;
import java.util.Locale;

/// Formats change feed events, one line each, as JSON or human-readable text. Stateless.
final class FeedLines {
  private FeedLines() {}

  static Row json(FeedEvent event) {
    Row line = subject(Row.of("op", operation(event)), event);
    if (event.table().isEmpty()) {

      byte[] after = event.after();
      if (after != null) {
        Bytes.TEXT.add(line, "after", after);
      }
      byte[] before = event.before();
      if (before != null) {
        Bytes.TEXT.add(line, "before", before);
      }
    } else {

      String after = event.operation() == FeedEvent.Operation.ALTER ? "columns" : "after";
      event.afterText().ifPresent(row -> line.with(after, new RawJson(row)));
      event.beforeText().ifPresent(row -> line.with("before", new RawJson(row)));
    }
    return line.with("timestamp", event.timestamp());
  }

  /// Adds the event's table, if any, and its key.
  static Row subject(Row line, FeedEvent event) {
    if (event.table().isEmpty()) {
      Bytes.TEXT.add(line, "key", event.key());
      return line;
    }
    line.with("table", event.table());
    return event.key().length == 0 ? line : line.with("key", new RawJson(event.keyText()));
  }

  /// Returns the resolved timestamp line, which follows all changes up to that timestamp.
  static Row json(HlcTimestamp resolved, FeedBatch batch) {
    return Row.of("resolved", resolved).with("position", batch.position());
  }

  static String text(FeedEvent event) {
    StringBuilder line = new StringBuilder();
    line.append(event.timestamp()).append("  ");
    line.append("%-8s".formatted(operation(event)));
    if (event.table().isEmpty()) {
      line.append("  ").append(Bytes.TEXT.show(event.key()));
    } else {
      line.append("  ").append(event.table());
    }
    byte[] after = event.after();
    byte[] before = event.before();
    if (after != null) {
      line.append("  ").append(Bytes.TEXT.show(after));
    } else if (!event.table().isEmpty() && event.key().length > 0) {
      line.append("  ").append(event.keyText());
    }
    if (before != null) {
      line.append("  before: ").append(Bytes.TEXT.show(before));
    }
    return line.toString();
  }

  private static String operation(FeedEvent event) {
    return event.operation().name().toLowerCase(Locale.ROOT);
  }
}
