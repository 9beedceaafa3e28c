package io.halcyon.cli.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.router.audit.AuditTrail;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A record of the audit trail, as a text or JSON log has it.
///
/// @param fields with the message as `message`
record AuditLine(String router, long number, Map<String, String> fields) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern HEADING =
      Pattern.compile("\\S+ [A-Z]+ +audit - ([a-z ]+?)(?= \\w+=\")");
  private static final Pattern FIELD = Pattern.compile("\\G (\\w+)=\"((?:[^\"\\\\]++|\\\\.)*+)\"");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([\"\\\\])");

  /// These describe the writing of a record, and may differ between its copies.
  private static final Set<String> OF_THE_LINE =
      Set.of("time", "level", "logger", "thread", "occurred");

  /// Returns null for a line of another logger, or one that was written only in part.
  static @Nullable AuditLine parse(String line) {
    Map<String, String> fields = line.startsWith("{") ? ofJson(line) : ofText(line);
    String router = fields.get("router");
    String number = fields.getOrDefault("seq", "");
    return router == null || !number.matches("\\d{1,18}")
        ? null
        : new AuditLine(router, Long.parseLong(number), fields);
  }

  private static Map<String, String> ofText(String line) {
    Matcher heading = HEADING.matcher(line);
    Map<String, String> fields = new HashMap<>();
    if (heading.lookingAt()) {
      fields.put("message", heading.group(1));
      for (Matcher field = FIELD.matcher(line.substring(heading.end())); field.find(); ) {
        fields.put(field.group(1), ESCAPE.matcher(field.group(2)).replaceAll("$1"));
      }
    }
    return fields;
  }

  private static Map<String, String> ofJson(String line) {
    JsonNode object;
    try {
      object = JSON.readTree(line);
    } catch (JsonProcessingException incomplete) {
      return Map.of();
    }
    Map<String, String> fields = new HashMap<>();
    if (object.path("logger").asText().equals(AuditTrail.LOGGER)) {
      object.properties().forEach(field -> fields.put(field.getKey(), field.getValue().asText()));
    }
    return fields;
  }

  /// Returns a field's value; empty if the record has none.
  String get(String name) {
    return fields.getOrDefault(name, "");
  }

  /// Returns a hash of the record that is the same in text and JSON logs.
  long fingerprint() {
    Map<String, String> own = new TreeMap<>(fields);
    own.keySet().removeAll(OF_THE_LINE);
    StringBuilder text = new StringBuilder();
    own.forEach(
        (name, value) -> text.append(ControlCharacters.oneLine(name + "=" + value)).append('\n'));
    return UUID.nameUUIDFromBytes(text.toString().getBytes(StandardCharsets.UTF_8))
        .getLeastSignificantBits();
  }
}
