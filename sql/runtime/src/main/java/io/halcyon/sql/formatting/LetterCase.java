package io.halcyon.sql.formatting;

import java.util.Locale;

/// The letter case of a template keyword, which also applies to its output.
enum LetterCase {
  UPPER,
  LOWER,
  CAPITALIZED;

  static LetterCase of(String spelling) {
    if (Character.isLowerCase(spelling.charAt(0))) {
      return LOWER;
    }
    return Character.isLowerCase(spelling.charAt(spelling.length() - 1)) ? CAPITALIZED : UPPER;
  }

  /// Converts a text that is in upper case.
  String apply(String upper) {
    return switch (this) {
      case UPPER -> upper;
      case LOWER -> upper.toLowerCase(Locale.ROOT);
      case CAPITALIZED -> upper.charAt(0) + upper.substring(1).toLowerCase(Locale.ROOT);
    };
  }
}
