package io.halcyon.sql.formatting;

/// Roman numerals and the endings of English ordinals.
final class Numerals {
  static final int ROMAN_MAX = 3999;

  private static final int[] VALUES = {1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1};
  private static final String[] SYMBOLS = {
    "M", "CM", "D", "CD", "C", "XC", "L", "XL", "X", "IX", "V", "IV", "I"
  };

  private Numerals() {}

  /// @param number from 1 to {@link #ROMAN_MAX}
  static String roman(int number) {
    StringBuilder text = new StringBuilder();
    int left = number;
    for (int i = 0; i < VALUES.length; i++) {
      text.repeat(SYMBOLS[i], left / VALUES[i]);
      left %= VALUES[i];
    }
    return text.toString();
  }

  /// Returns the ending in upper case for a text that ends with a digit.
  static String ordinalEnding(String digits) {
    if (digits.length() > 1 && digits.charAt(digits.length() - 2) == '1') {
      return "TH";
    }
    return switch (digits.charAt(digits.length() - 1)) {
      case '1' -> "ST";
      case '2' -> "ND";
      case '3' -> "RD";
      default -> "TH";
    };
  }
}
