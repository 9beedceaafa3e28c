package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.text.scalar.Spaces;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Multirange;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The text format of ranges and multiranges: `[1,5)`, `{[1,5),(7,)}`. An instance parses one
/// value, on one thread.
final class RangeText {

  private static final String EMPTY = "empty";

  private final RangeType type;
  private final String text;
  private final boolean several;
  private final SessionContext session;
  private int at;

  private RangeText(SqlType type, String text, SessionContext session) {
    this.type = RangeType.of(type);
    this.text = text;
    this.several = type.kind() == SqlType.Kind.MULTIRANGE;
    this.session = session;
  }

  /// Reads a range or multirange (PostgreSQL manual, 8.17.5).
  static Ranges read(SqlType type, String text, SessionContext session) {
    RangeText reader = new RangeText(type, text, session);
    return reader.several ? reader.multirange() : reader.only();
  }

  private Range only() {
    if (skip(EMPTY)) {
      requireEnd("Junk after \"empty\" key word.");
      return Range.EMPTY;
    }
    Supplier<Range> range = range("Missing left parenthesis or bracket.");
    requireEnd("Junk after right parenthesis or bracket.");
    return range.get();
  }

  private Multirange multirange() {
    if (!skip("{")) {
      throw malformed("Missing left brace.");
    }
    List<Range> parts = new ArrayList<>();
    if (!skip("}")) {
      do {
        requireMore();
        parts.add(skip(EMPTY) ? Range.EMPTY : range("Expected range start.").get());
        ValueLimit.requireParts(parts.size());
        requireMore();
      } while (skip(","));
      if (!skip("}")) {
        throw malformed("Expected comma or end of multirange.");
      }
    }
    requireEnd("Junk after closing right brace.");
    return Multirange.of(parts);
  }

  /// Scans a range. The returned supplier parses its bounds.
  private Supplier<Range> range(String ifNone) {
    boolean includesLower = skip("[");
    if (!includesLower && !skip("(")) {
      throw malformed(ifNone);
    }
    String lower = bound();
    if (text.charAt(at++) != ',') {
      throw malformed("Missing comma after lower bound.");
    }
    String upper = bound();
    char end = text.charAt(at++);
    if (end == ',') {
      throw malformed("Too many commas.");
    }
    return () ->
        RangeBounds.range(
            type, Cut.lower(value(lower), includesLower), Cut.upper(value(upper), end == ']'));
  }

  /// Scans up to the comma or bracket after a bound. Returns null if the bound is omitted.
  private @Nullable String bound() {
    StringBuilder bound = new StringBuilder();
    int start = at;
    at = RowText.field(text, start, ",)]", bound);
    if (at < 0) {
      throw malformed("Unexpected end of input.");
    }
    return at == start ? null : bound.toString();
  }

  private @Nullable Object value(@Nullable String bound) {
    return bound == null
        ? null
        : RangeBounds.checked(type, TextFormats.read(type.subtype(), -1, bound, session), session);
  }

  private boolean skip(String word) {
    at = Spaces.skip(text, at);
    boolean there = text.regionMatches(true, at, word, 0, word.length());
    at += there ? word.length() : 0;
    return there;
  }

  private void requireMore() {
    if (Spaces.skip(text, at) == text.length()) {
      throw malformed("Unexpected end of input.");
    }
  }

  private void requireEnd(String detail) {
    if (Spaces.skip(text, at) < text.length()) {
      throw malformed(detail);
    }
  }

  private SqlError malformed(String detail) {
    return new SqlError(
            SqlState.INVALID_TEXT_REPRESENTATION,
            "malformed %s literal: \"%s\"".formatted(several ? "multirange" : "range", text))
        .withDetail(detail);
  }

  static String write(SqlType type, Ranges value, SessionContext session) {
    SqlType subtype = RangeType.of(type).subtype();
    StringBuilder text = new StringBuilder();
    for (Range part : value.parts()) {
      text.append(text.isEmpty() ? "" : ",").append(part.includesLower() ? '[' : '(');
      append(text, subtype, part.lower(), session);
      append(text.append(','), subtype, part.upper(), session);
      text.append(part.includesUpper() ? ']' : ')');
    }
    if (value instanceof Multirange) {
      return "{" + text + "}";
    }
    return text.isEmpty() ? EMPTY : text.toString();
  }

  private static void append(
      StringBuilder text, SqlType subtype, Cut bound, SessionContext session) {
    Object value = bound.value();
    if (value != null) {
      RowText.append(text, TextFormats.write(subtype, value, session), "()[],");
    }
  }
}
