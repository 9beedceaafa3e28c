package io.halcyon.sql.formatting;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.formatting.DateTimeTemplate.Pattern;
import io.halcyon.sql.text.scalar.Spaces;
import java.util.List;

/// A position in the input of `to_date` or `to_timestamp`, from which numbers and words are read.
/// Not thread-safe.
final class FieldInput {
  private static final String USE_FM =
      "If your source string is not fixed-width, try using the \"FM\" modifier.";

  private final String text;
  private int at;

  FieldInput(String text) {
    this.text = text;
  }

  boolean hasMore() {
    return at < text.length();
  }

  int position() {
    return at;
  }

  /// Returns the next character; 0 at the end.
  char peek() {
    return hasMore() ? text.charAt(at) : 0;
  }

  boolean follows(char c) {
    return at > 0 && text.charAt(at - 1) == c;
  }

  /// Skips up to `count` characters.
  void skip(int count) {
    for (int i = 0; i < count && hasMore(); i++) {
      at = text.offsetByCodePoints(at, 1);
    }
  }

  /// Skips spaces and returns their number.
  int skipSpaces() {
    int start = at;
    at = Spaces.skip(text, at);
    return at - start;
  }

  /// Reads an integer of any length.
  int integer(Pattern pattern) {
    var _ = skipSpaces();
    return integerBefore(text.length(), pattern);
  }

  /// Reads an integer that fills the pattern's width exactly.
  int fixedWidthInteger(Pattern pattern) {
    var _ = skipSpaces();
    int width = pattern.width();
    if (text.length() - at < width) {
      throw new SqlError(
              SqlState.INVALID_DATETIME_FORMAT,
              "source string too short for \"%s\" formatting field".formatted(pattern.spelling()))
          .withDetail(
              "Field requires %d characters, but only %d remain."
                  .formatted(width, text.length() - at))
          .withHint(USE_FM);
    }
    int length = integerEnd(at + width) - at;
    if (length > 0 && length < width) {
      throw invalid(at + width, pattern)
          .withDetail(
              "Field requires %d characters, but only %d could be parsed.".formatted(width, length))
          .withHint(USE_FM);
    }
    return integerBefore(at + width, pattern);
  }

  /// Reads a year with a comma after its thousands.
  int yearWithComma() {
    var _ = skipSpaces();
    int comma = integerEnd(text.length());
    if (comma > at && text.startsWith(",", comma)) {
      long thousands = consume(comma);
      at = Spaces.skip(text, comma + 1);
      int end = integerEnd(Math.min(text.length(), at + 3));
      if (end > at) {
        return Math.clamp(thousands * 1000 + consume(end), -Integer.MAX_VALUE, Integer.MAX_VALUE);
      }
    }
    throw new SqlError(SqlState.INVALID_DATETIME_FORMAT, "invalid input string for \"Y,YYY\"");
  }

  /// Reads the longest of the field's words that is next, in any case, and returns its index.
  int word(Pattern pattern) {
    List<String> words = pattern.field().words();
    int found = -1;
    int length = 0;
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (word.length() > length && text.regionMatches(true, at, word, 0, word.length())) {
        found = i;
        length = word.length();
      }
    }
    if (found < 0) {
      int end = at;
      while (end < text.length() && !Spaces.isSpace(text.charAt(end))) {
        end++;
      }
      throw invalid(end, pattern)
          .withDetail("The given value did not match any of the allowed values for this field.");
    }
    at += length;
    return found;
  }

  private int integerBefore(int limit, Pattern pattern) {
    int end = integerEnd(limit);
    if (end == at) {
      throw invalid(Math.min(text.length(), at + pattern.width()), pattern)
          .withDetail("Value must be an integer.");
    }
    long value = consume(end);
    if (value != (int) value) {
      throw new SqlError(
              SqlState.DATETIME_FIELD_OVERFLOW,
              "value for \"%s\" in source string is out of range".formatted(pattern.spelling()))
          .withDetail(
              "Value must be in the range %d to %d."
                  .formatted(Integer.MIN_VALUE, Integer.MAX_VALUE));
    }
    return (int) value;
  }

  /// Returns the end of the signed digits that are next; the current position if there are none.
  private int integerEnd(int limit) {
    int first = peek() == '-' || peek() == '+' ? at + 1 : at;
    int end = first;
    while (end < limit && Spaces.isDigit(text.charAt(end))) {
      end++;
    }
    return end == first ? at : end;
  }

  /// Reads signed digits. A large value saturates outside the `int` range instead of overflowing.
  private long consume(int end) {
    boolean negative = peek() == '-';
    long value = 0;
    for (; at < end; at++) {
      if (Spaces.isDigit(peek())) {
        value = Math.min(value * 10 + peek() - '0', 1L << 32);
      }
    }
    return negative ? -value : value;
  }

  private SqlError invalid(int end, Pattern pattern) {
    return new SqlError(
        SqlState.INVALID_DATETIME_FORMAT,
        "invalid value \"%s\" for \"%s\"".formatted(text.substring(at, end), pattern.spelling()));
  }
}
