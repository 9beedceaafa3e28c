package io.halcyon.sql.regex;

/// A set of characters.
@FunctionalInterface
interface CharacterSet {
  boolean contains(int c);

  static CharacterSet of(int only) {
    return c -> c == only;
  }

  static CharacterSet range(int from, int to) {
    return c -> c >= from && c <= to;
  }

  default CharacterSet or(CharacterSet other) {
    return c -> contains(c) || other.contains(c);
  }

  default CharacterSet negated() {
    return c -> !contains(c);
  }

  default CharacterSet without(int excluded) {
    return c -> c != excluded && contains(c);
  }

  /// Returns the set with the other case of each character.
  default CharacterSet ignoringCase() {
    return c ->
        contains(c) || contains(Character.toLowerCase(c)) || contains(Character.toUpperCase(c));
  }

  /// Only those that numbers are read from.
  CharacterSet DIGIT = range('0', '9');

  /// As in `C.UTF-8`: with the vowel signs that words of many scripts need, and their digits.
  CharacterSet ALPHANUMERIC = c -> Character.isAlphabetic(c) || Character.isDigit(c);

  CharacterSet ALPHA = c -> ALPHANUMERIC.contains(c) && !DIGIT.contains(c);

  CharacterSet SPACE =
      c -> c == ' ' || (c >= '\t' && c <= '\r') || (c > 127 && Character.isWhitespace(c));
  CharacterSet WORD = c -> ALPHANUMERIC.contains(c) || c == '_';
}
