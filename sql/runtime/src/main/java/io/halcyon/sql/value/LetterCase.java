package io.halcyon.sql.value;

import java.util.Locale;
import java.util.function.IntUnaryOperator;

/// Case mapping, per code point and independently of the locale. Stateless.
public final class LetterCase {
  private LetterCase() {}

  /// Returns a text in lower case. Stored keys depend on this mapping.
  public static String lower(String text) {
    return isAscii(text) ? text.toLowerCase(Locale.ROOT) : mapped(text, Character::toLowerCase);
  }

  public static String upper(String text) {
    return isAscii(text) ? text.toUpperCase(Locale.ROOT) : mapped(text, Character::toUpperCase);
  }

  public static boolean isAscii(String text) {
    int bits = 0;
    for (int i = 0; i < text.length(); i++) {
      bits |= text.charAt(i);
    }
    return bits < 0x80;
  }

  /// Beyond ASCII, the methods of `String` map some characters by their context, or to several.
  private static String mapped(String text, IntUnaryOperator mapping) {
    StringBuilder mapped = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      mapped.appendCodePoint(mapping.applyAsInt(text.codePointAt(i)));
    }
    return mapped.toString();
  }
}
