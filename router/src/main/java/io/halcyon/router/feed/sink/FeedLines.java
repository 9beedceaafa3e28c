package io.halcyon.router.feed.sink;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.google.protobuf.ByteString;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.FeedEvent;
import io.halcyon.proto.v1.FollowResponse;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/// Formats the events and the state of a change feed as JSON, one line each. Stateless.
public final class FeedLines {
  private FeedLines() {}

  public static String change(FeedEvent event) {
    ObjectNode line = object().put("op", event.getOperation().name().toLowerCase(Locale.ROOT));
    addSubject(line, event);
    if (event.hasAfter()) {
      boolean altered = event.getOperation() == FeedEvent.Operation.ALTER;
      add(line, altered ? "columns" : "after", event.getAfter(), event);
    }
    if (event.hasBefore()) {
      add(line, "before", event.getBefore(), event);
    }
    return line.put("timestamp", new HlcTimestamp(event.getTimestamp()).toString()).toString();
  }

  /// Returns the event's table, if any, and its key.
  static String subject(FeedEvent event) {
    ObjectNode line = object();
    addSubject(line, event);
    return line.toString();
  }

  private static void addSubject(ObjectNode line, FeedEvent event) {
    if (!event.getTable().isEmpty()) {
      line.put("table", event.getTable());
    }
    if (event.getTable().isEmpty() || !event.getKey().isEmpty()) {
      add(line, "key", event.getKey(), event);
    }
  }

  /// The values of a row are JSON already, and those of a key-value pair are any bytes.
  private static void add(ObjectNode line, String name, ByteString value, FeedEvent event) {
    if (!event.getTable().isEmpty()) {
      line.putRawValue(name, new RawValue(value.toStringUtf8()));
    } else if (value.isValidUtf8()) {
      line.put(name, value.toStringUtf8());
    } else {
      line.put(name + "Base64", Base64.getEncoder().encodeToString(value.toByteArray()));
    }
  }

  /// Returns the resolved timestamp line, which follows all changes up to that timestamp.
  public static String resolved(FollowResponse batch) {
    return object()
        .put("resolved", new HlcTimestamp(batch.getResolvedTimestamp()).toString())
        .put("position", batch.getPosition())
        .toString();
  }

  /// Returns a feed's definition, by which a sink recognizes its feed.
  public static String follows(List<String> tables, List<ByteString> prefixes, boolean before) {
    ObjectNode follows = object();
    tables.forEach(follows.putArray("tables")::add);
    prefixes.stream().map(ByteString::toStringUtf8).forEach(follows.putArray("prefixes")::add);
    return follows.put("before", before).toString();
  }

  /// Distinguishes the protected timestamps of different feeds whose sinks have the same name.
  public static String fingerprint(String follows) {
    return " #%08x".formatted(follows.hashCode());
  }

  /// Returns what a sink stores of its feed.
  static ObjectNode state(String follows, String position) {
    return object().putRawValue("follows", new RawValue(follows)).put("position", position);
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
