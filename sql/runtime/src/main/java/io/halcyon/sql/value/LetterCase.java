package io.halcyon.sql.value;

/// Texts without regard to the case of their letters. Stateless.
public final class LetterCase {
  private LetterCase() {}

  /// Returns a text in small letters, each by itself and the same in any locale. Keys are made so.
  public static String lower(String text) {
    StringBuilder small = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      small.appendCodePoint(Character.toLowerCase(text.codePointAt(i)));
    }
    return small.toString();
  }
}
