package io.halcyon.router.audit;

import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.slf4j.event.Level;

/// Builds the lines of one record. Their length is bounded, because log collectors split long
/// lines, and the second part would begin with a user's text. Not thread-safe.
final class AuditRecord {
  static final int VALUE_CHARS_MAX = 1_000;
  static final int PARTS_MAX = 64;
  private static final int NAME_CHARS_MAX = 200;

  /// One event of the log.
  record Line(Level level, String message, Map<String, Object> fields) {
    /// Estimates the memory that the line takes while it is queued.
    int bytes() {
      int bytes = 200;
      for (Object value : fields.values()) {
        bytes += 64 + (value instanceof String text ? 2 * text.length() : 0);
      }
      return bytes;
    }
  }

  private final Level level;
  private final String message;
  private final Map<String, Object> fields = new LinkedHashMap<>();
  private final Map<String, String> remainders = new LinkedHashMap<>();

  AuditRecord(Level level, String message) {
    this.level = level;
    this.message = message;
  }

  AuditRecord with(String name, long number) {
    fields.put(name, number);
    return this;
  }

  AuditRecord with(String name, boolean flag) {
    fields.put(name, flag);
    return this;
  }

  /// Adds a field, and cuts a long value.
  AuditRecord with(String name, String value) {
    fields.put(name, cut(value, VALUE_CHARS_MAX));
    return this;
  }

  /// Adds a field, and continues a long value on further lines. Otherwise a user could hide a part
  /// of a change behind padding.
  AuditRecord withWhole(String name, String value) {
    int end = boundary(value, VALUE_CHARS_MAX);
    fields.put(name, value.substring(0, end));
    if (end < value.length()) {
      remainders.put(name, value.substring(end));
    }
    return this;
  }

  AuditRecord by(Actor actor) {
    fields.put("user", name(actor.user()));
    return with("authenticated", actor.authenticated())
        .withName("from", actor.from())
        .with("protocol", lowerCase(actor.protocol()))
        .withName("session", actor.session())
        .withName("database", actor.database());
  }

  /// @param whole whether long values are continued; otherwise they are cut
  AuditRecord of(AuditEvent event, boolean whole) {
    withName("role", event.role());
    with("class", event.auditClass().name());
    withName("did", event.action());
    Map<String, String> texts = new LinkedHashMap<>();
    if (!event.object().isEmpty()) {
      texts.put("object", event.object());
    }
    texts.putAll(event.details());
    texts.forEach(whole ? this::withWhole : this::with);
    return this;
  }

  AuditRecord ended(AuditOutcome outcome) {
    with("outcome", lowerCase(outcome.kind()).replace('_', ' '));
    // Every SQLSTATE has a digit, and no name of a gRPC status has one.
    boolean isSqlState = outcome.code().chars().anyMatch(Character::isDigit);
    return withName(isSqlState ? "sqlstate" : "status", outcome.code());
  }

  private AuditRecord withName(String name, String value) {
    if (!value.isEmpty()) {
      fields.put(name, name(value));
    }
    return this;
  }

  /// Returns the record's line, followed by those that continue its long values.
  List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    lines.add(new Line(level, message, fields));
    if (!remainders.isEmpty()) {
      StringJoiner names = new StringJoiner(",");
      remainders.keySet().forEach(names::add);
      fields.put("continued", names.toString());
      remainders.forEach((name, rest) -> addParts(lines, name, rest));
    }
    return lines;
  }

  private void addParts(List<Line> lines, String name, String rest) {
    int start = 0;
    for (int part = 2; start < rest.length(); part++) {
      int end = boundary(rest, start + VALUE_CHARS_MAX);
      Map<String, Object> more = new LinkedHashMap<>();
      more.put("id", fields.getOrDefault("id", ""));
      more.put("field", name);
      more.put("part", part);
      more.put("text", rest.substring(start, end));
      lines.add(new Line(level, "continued", more));
      if (part == PARTS_MAX && end < rest.length()) {
        more.put("omitted", rest.length() - end);
        return;
      }
      start = end;
    }
  }

  /// Returns a name that is short enough to keep in memory, whatever a client has sent.
  static String name(String name) {
    return cut(name, NAME_CHARS_MAX);
  }

  static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static String cut(String value, int charsMax) {
    return value.length() <= charsMax
        ? value
        : value.substring(0, boundary(value, charsMax - 3)) + "...";
  }

  /// Returns the last index up to `limit` at which no surrogate pair is split.
  private static int boundary(String value, int limit) {
    if (value.length() <= limit) {
      return value.length();
    }
    return Character.isHighSurrogate(value.charAt(limit - 1)) ? limit - 1 : limit;
  }
}
