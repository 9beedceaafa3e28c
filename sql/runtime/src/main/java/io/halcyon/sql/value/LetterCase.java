package io.halcyon.sql.value;

/// Case folding for case-insensitive text. Stateless.
public final class LetterCase {
  private LetterCase() {}

  /// Returns a text in lower case, mapped per code point and independently of the locale. Stored
  /// keys depend on this mapping.
  public static String lower(String text) {
    StringBuilder small = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      small.appendCodePoint(Character.toLowerCase(text.codePointAt(i)));
    }
    return small.toString();
  }
}
