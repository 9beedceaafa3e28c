package io.halcyon.sql.session;

/// Shortens a user's text for an error message.
final class Excerpts {
  private static final int CHARS_MAX = 100;

  private Excerpts() {}

  static String of(String text) {
    return text.codePointCount(0, text.length()) <= CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, CHARS_MAX)) + "...";
  }
}
