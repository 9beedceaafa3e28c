package io.halcyon.router.console;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.halcyon.router.activity.RecentEvents;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;

/// JSON-writing functions shared by the console's documents.
final class Json {
  private static final JsonFactory FACTORY = new JsonFactory();

  /// Writes the fields of an object.
  interface Fields<T> {
    void write(T of) throws IOException;
  }

  private Json() {}

  static String object(Fields<JsonGenerator> fields) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(text)) {
      json.writeStartObject();
      fields.write(json);
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  static <T> void objects(JsonGenerator json, String name, List<T> items, Fields<T> fields)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (T item : items) {
      json.writeStartObject();
      fields.write(item);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  static void strings(JsonGenerator json, String name, List<String> items) throws IOException {
    json.writeFieldName(name);
    json.writeArray(items.toArray(String[]::new), 0, items.size());
  }

  /// Writes the events, the newest first, each with its time as `atMillis`.
  static <T> void dated(JsonGenerator json, String name, RecentEvents<T> items, Fields<T> fields)
      throws IOException {
    objects(
        json,
        name,
        items.newestFirst(),
        item -> {
          json.writeNumberField("atMillis", item.millis());
          fields.write(item.what());
        });
  }
}
