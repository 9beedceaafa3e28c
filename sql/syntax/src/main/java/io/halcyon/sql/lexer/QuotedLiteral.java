package io.halcyon.sql.lexer;

/// Quotes strings for SQL with `standard_conforming_strings`. Stateless.
public final class QuotedLiteral {
  private QuotedLiteral() {}

  /// Returns a text as a string literal.
  public static String of(String text) {
    return "'" + escaped(text) + "'";
  }

  /// Returns what stands between the quotes of a text's literal.
  public static String escaped(String text) {
    return text.replace("'", "''");
  }
}
