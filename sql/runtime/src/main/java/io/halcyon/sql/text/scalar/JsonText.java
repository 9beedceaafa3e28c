package io.halcyon.sql.text.scalar;

import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.value.Json;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Text of `json` and `jsonb`.
public final class JsonText {
  private static final int INDENT = 4;

  private JsonText() {}

  /// Validates a text as JSON and returns it unchanged, as `json` stores it.
  public static String validated(String text) {
    var _ = JsonParser.parse(text, false);
    return text;
  }

  /// Reads a `jsonb`.
  public static Json read(String text) {
    return value(text, JsonParser.parse(text, true));
  }

  /// Reads a stored `jsonb` or `hstore`, on demand. A NUL is accepted, so that its row can be read
  /// and repaired.
  public static Json readStored(String text) {
    return StoredJson.read(text);
  }

  /// Returns the value of a part of `text`.
  public static Json value(String text, JsonNode node) {
    return switch (node.kind()) {
      case NULL -> new Json.Null();
      case TRUE -> new Json.Bool(true);
      case FALSE -> new Json.Bool(false);
      case NUMBER -> new Json.Numeral(NumericText.read(text.substring(node.start(), node.end())));
      case STRING -> new Json.Text(node.string());
      case ARRAY -> {
        List<Json> elements = new ArrayList<>(node.members().size());
        for (JsonNode.Member member : node.members()) {
          elements.add(value(text, member.value()));
        }
        yield new Json.Array(elements);
      }
      case OBJECT -> {
        SortedMap<String, Json> members = new TreeMap<>(Json.KEY_ORDER);
        for (JsonNode.Member member : node.members()) {
          members.put(member.key(), value(text, member.value()));
        }
        yield new Json.Members(members);
      }
    };
  }

  /// Writes a value of the type jsonb.
  ///
  /// @throws SqlError 54001 if functions have nested it so deeply that it could not be read again
  public static String write(Json json) {
    Json.Stored stored = json.stored();
    if (stored != null) {
      return stored.text();
    }
    StringBuilder text = new StringBuilder();
    append(text, json, 1);
    return text.toString();
  }

  private static void append(StringBuilder text, Json json, int depth) {
    Json.Stored stored = json.stored();
    // Each level takes two characters, so only a long text needs its depth checked.
    if (stored != null && depth + stored.text().length() / 2 <= JsonParser.DEPTH_MAX) {
      ValueLimit.require(text.length());
      text.append(stored.text());
      return;
    }
    switch (json) {
      case Json.Array(List<Json> elements) -> {
        JsonParser.requireDepth(depth);
        text.append('[');
        String separator = "";
        for (Json element : elements) {
          text.append(separator);
          append(text, element, depth + 1);
          separator = ", ";
        }
        text.append(']');
      }
      case Json.Members(SortedMap<String, Json> members) -> {
        JsonParser.requireDepth(depth);
        text.append('{');
        String separator = "";
        for (Map.Entry<String, Json> member : members.entrySet()) {
          text.append(separator);
          quote(text, member.getKey());
          text.append(": ");
          append(text, member.getValue(), depth + 1);
          separator = ", ";
        }
        text.append('}');
      }
      default -> appendScalar(text, json);
    }
  }

  private static void appendScalar(StringBuilder text, Json json) {
    ValueLimit.require(text.length());
    switch (json) {
      case Json.Null _ -> text.append("null");
      case Json.Bool(boolean value) -> text.append(value);
      case Json.Numeral(var value) -> text.append(value);
      case Json.Text(String value) -> quote(text, value);
      case Json.Array _, Json.Members _ -> throw new IllegalStateException("not a scalar");
    }
  }

  /// Writes each element and member on a line of its own.
  public static String pretty(Json json) {
    StringBuilder text = new StringBuilder();
    pretty(text, json, 0);
    return text.toString();
  }

  private static void pretty(StringBuilder text, Json json, int level) {
    ValueLimit.require(text.length());
    switch (json) {
      case Json.Array(List<Json> elements) -> {
        text.append('[');
        String separator = "\n";
        for (Json element : elements) {
          text.append(separator).append(" ".repeat((level + 1) * INDENT));
          pretty(text, element, level + 1);
          separator = ",\n";
        }
        text.append('\n').append(" ".repeat(level * INDENT)).append(']');
      }
      case Json.Members(SortedMap<String, Json> members) -> {
        text.append('{');
        String separator = "\n";
        for (Map.Entry<String, Json> member : members.entrySet()) {
          text.append(separator).append(" ".repeat((level + 1) * INDENT));
          quote(text, member.getKey());
          text.append(": ");
          pretty(text, member.getValue(), level + 1);
          separator = ",\n";
        }
        text.append('\n').append(" ".repeat(level * INDENT)).append('}');
      }
      default -> appendScalar(text, json);
    }
  }

  /// Appends a quoted and escaped string.
  public static void quote(StringBuilder text, String value) {
    text.append('"');
    int copied = 0;
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (!isEscaped(c)) {
        continue;
      }
      ValueLimit.require((long) text.length() + i - copied);
      text.append(value, copied, i);
      copied = i + 1;
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\b' -> text.append("\\b");
        case '\f' -> text.append("\\f");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        default -> text.append("\\u").append(HexFormat.of().toHexDigits(c));
      }
    }
    ValueLimit.require((long) text.length() + value.length() - copied);
    text.append(value.substring(copied)).append('"');
  }

  /// Returns whether a character cannot stand for itself in a string.
  static boolean isEscaped(char c) {
    return c < ' ' || c == '"' || c == '\\';
  }
}
