package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;

/// Converts a pattern of `SIMILAR TO` to a regular expression (PostgreSQL manual, 9.7.2).
///
/// Escaped double quotes divide a pattern into up to three sections. The first is non-greedy. The
/// second, which `substring` returns, is greedy. Used once.
final class SimilarPattern {
  private static final int END = -1;

  private final int[] pattern;
  private final int escape;
  private final StringBuilder regex = new StringBuilder();
  private int at;

  private SimilarPattern(String pattern, String escape) {
    this.pattern = pattern.codePoints().toArray();
    this.escape = escape.isEmpty() ? END : escape.codePointAt(0);
  }

  static String toRegex(String pattern, String escape) {
    ValueLimit.requireParts(pattern.length());
    if (escape.codePointCount(0, escape.length()) > 1) {
      throw new SqlError(SqlState.INVALID_ESCAPE_SEQUENCE, "invalid escape string")
          .withHint("Escape string must be empty or one character.");
    }
    return new SimilarPattern(pattern, escape).convert();
  }

  private String convert() {
    if (section("^(?:") && section("){1,1}?(") && section("){1,1}(?:")) {
      throw new SqlError(
          SqlState.INVALID_USE_OF_ESCAPE_CHARACTER,
          "SQL regular expression may not contain more than two escape-double-quote separators");
    }
    return regex.append(")$").toString();
  }

  /// Converts one section, and returns whether another follows.
  private boolean section(String opening) {
    regex.append(opening);
    while (peek(0) != END) {
      if (peek(0) == escape && peek(1) == '"') {
        at += 2;
        return true;
      }
      if (!escaped()) {
        unescaped(pattern[at++]);
      }
    }
    return false;
  }

  private void unescaped(int c) {
    switch (c) {
      case '%' -> regex.append(".*");
      case '_' -> regex.append('.');
      case '(' -> regex.append("(?:");
      case '[' -> brackets();
      case '\\', '.', '^', '$' -> regex.append('\\').appendCodePoint(c);
      default -> regex.appendCodePoint(c);
    }
  }

  /// Copies a bracket expression, in which wildcards are literal. It may begin with `]`, and may
  /// contain classes such as `[:alpha:]`.
  private void brackets() {
    regex.append('[');
    copyIf('^');
    copyIf(']');
    int open = 1;
    while (open > 0 && peek(0) != END) {
      if (!escaped()) {
        int c = pattern[at++];
        regex.append(c == '\\' ? "\\" : "").appendCodePoint(c);
        open += c == '[' ? 1 : c == ']' ? -1 : 0;
      }
    }
  }

  private void copyIf(char c) {
    if (peek(0) == c && c != escape) {
      regex.append(c);
      at++;
    }
  }

  /// Converts an escaped character if one is next.
  private boolean escaped() {
    if (peek(0) != escape) {
      return false;
    }
    if (peek(1) != END) {
      regex.append('\\').appendCodePoint(peek(1));
    }
    at += 2;
    return true;
  }

  private int peek(int ahead) {
    return at + ahead < pattern.length ? pattern[at + ahead] : END;
  }
}
