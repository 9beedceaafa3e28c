package io.halcyon.sql.value;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.function.IntPredicate;

/// A scanner over the text of a `tsvector` or `tsquery`. Not thread-safe.
public final class SearchScanner {
  /// The result of {@link #peek} at the end. No text contains this character.
  public static final char END = 0;

  private static final int NUMBER_MAX = 100_000;

  private final String text;
  private final String type;
  private int at;

  public SearchScanner(String text, String type) {
    this.text = text;
    this.type = type;
  }

  public char peek() {
    return peek(0);
  }

  public char peek(int ahead) {
    return at + ahead < text.length() ? text.charAt(at + ahead) : END;
  }

  public void skip(int count) {
    at += count;
  }

  public boolean take(char wanted) {
    boolean there = peek() == wanted;
    at += there ? 1 : 0;
    return there;
  }

  /// Returns whether the scanner is at whitespace or at the end.
  boolean atSpace() {
    return at >= text.length() || Character.isWhitespace(peek());
  }

  /// Skips whitespace, and returns whether anything follows.
  public boolean hasMore() {
    while (Character.isWhitespace(peek())) {
      at++;
    }
    return at < text.length();
  }

  /// Reads digits. A large number saturates at a value that exceeds every valid one.
  public int number() {
    int from = at;
    int number = 0;
    for (; peek() >= '0' && peek() <= '9'; at++) {
      number = Math.min(NUMBER_MAX, number * 10 + peek() - '0');
    }
    if (at == from) {
      throw malformed();
    }
    return number;
  }

  /// Reads up to the first character that matches `ends`, or to the end.
  public String upTo(IntPredicate ends) {
    int from = at;
    while (at < text.length() && !ends.test(peek())) {
      at++;
    }
    return text.substring(from, at);
  }

  /// Reads a quoted or unquoted lexeme.
  ///
  /// @param ends the characters that end an unquoted lexeme, besides whitespace and a colon
  public String lexeme(String ends) {
    StringBuilder lexeme = new StringBuilder();
    boolean quoted = take('\'');
    while (quoted
        ? !take('\'') || peek() == '\''
        : !atSpace() && ends.indexOf(peek()) < 0 && (peek() != ':' || lexeme.isEmpty())) {
      if (take('\\') && at == text.length()) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "there is no escaped character: \"%s\"".formatted(text));
      }
      if (at == text.length()) {
        throw malformed();
      }
      lexeme.append(text.charAt(at++));
    }
    if (lexeme.isEmpty()) {
      throw malformed();
    }
    return lexeme.toString();
  }

  public SqlError malformed() {
    return wrong("syntax error");
  }

  public SqlError wrong(String what) {
    return new SqlError(SqlState.SYNTAX_ERROR, "%s in %s: \"%s\"".formatted(what, type, text));
  }
}
