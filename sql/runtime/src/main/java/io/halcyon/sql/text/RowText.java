package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.FieldCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.text.scalar.Spaces;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.value.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Text of rows: `(1,"a b",)`.
final class RowText {
  private RowText() {}

  /// Reads a row, applying the modifiers and domain checks of its fields.
  static Row read(SqlType type, String text, SessionContext session) {
    int at = Spaces.skip(text, 0);
    if (!text.startsWith("(", at)) {
      throw malformed(text, "Missing left parenthesis.");
    }
    List<TypeDetails.Field> fields = type.fields();
    @Nullable Object[] values = new @Nullable Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      if (i > 0 && text.charAt(at) != ',') {
        throw malformed(text, "Too few columns.");
      }
      StringBuilder field = new StringBuilder();
      int start = at + 1;
      at = field(text, start, ",)", field);
      if (at < 0) {
        throw malformed(text, "Unexpected end of input.");
      }
      TypeDetails.Field of = fields.get(i);
      Object value =
          at == start
              ? null
              : TextFormats.read(of.type(), of.modifier(), field.toString(), session);
      values[i] = FieldCoercion.get().toField(of, value, session);
    }
    if (values.length == 0) {
      at++;
    }
    if (!text.startsWith(")", at)) {
      throw malformed(text, "Too many columns.");
    }
    if (Spaces.skip(text, at + 1) < text.length()) {
      throw malformed(text, "Junk after right parenthesis.");
    }
    return Row.of(type, values);
  }

  /// Reads a field, and returns the index of its terminator; -1 if there is none.
  static int field(String text, int start, String ends, StringBuilder field) {
    boolean quoted = false;
    for (int at = start; at < text.length(); at++) {
      char c = text.charAt(at);
      if (!quoted && ends.indexOf(c) >= 0) {
        return at;
      }
      boolean escapes = c == '\\' || (quoted && text.startsWith("\"\"", at));
      if (escapes && at + 1 < text.length()) {
        field.append(text.charAt(++at));
      } else if (c == '"') {
        quoted = !quoted;
      } else {
        field.append(c);
      }
    }
    return -1;
  }

  private static SqlError malformed(String text, String detail) {
    return new SqlError(
            SqlState.INVALID_TEXT_REPRESENTATION,
            "malformed record literal: \"%s\"".formatted(text))
        .withDetail(detail);
  }

  static String write(Row row, SessionContext session) {
    StringBuilder text = new StringBuilder("(");
    for (int i = 0; i < row.values().length; i++) {
      if (i > 0) {
        text.append(',');
      }
      @Nullable Object value = row.values()[i];
      if (value != null) {
        append(text, TextFormats.write(row.types().get(i), value, session), "(),");
      }
    }
    return text.append(')').toString();
  }

  /// @param delimiters the characters that need quotes, besides quotes, backslashes and spaces
  static void append(StringBuilder text, String field, String delimiters) {
    ValueLimit.require((long) text.length() + field.length());
    boolean quoted = field.isEmpty();
    for (int i = 0; i < field.length() && !quoted; i++) {
      char c = field.charAt(i);
      quoted = c == '"' || c == '\\' || delimiters.indexOf(c) >= 0 || Spaces.isSpace(c);
    }
    if (!quoted) {
      text.append(field);
      return;
    }
    requireRoomToQuote(text, field);
    text.append('"');
    for (int i = 0; i < field.length(); i++) {
      char c = field.charAt(i);
      if (c == '"' || c == '\\') {
        text.append(c);
      }
      text.append(c);
    }
    text.append('"');
  }

  /// Escapes can double a text, and so nested rows double theirs at each level.
  static void requireRoomToQuote(StringBuilder text, String field) {
    if (text.length() + 2L * field.length() > ValueLimit.BYTES_MAX) {
      long escapes = field.chars().filter(c -> c == '"' || c == '\\').count();
      ValueLimit.require(text.length() + escapes + field.length());
    }
  }
}
