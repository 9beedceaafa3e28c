package io.halcyon.sql.regex;

import java.util.List;

/// A set of characters.
@FunctionalInterface
interface CharacterSet {
  int ASCII_END = 128;

  boolean contains(int c);

  static CharacterSet of(int only) {
    return c -> c == only;
  }

  static CharacterSet range(int from, int to) {
    return c -> c >= from && c <= to;
  }

  static CharacterSet union(List<CharacterSet> sets) {
    CharacterSet[] all = sets.toArray(CharacterSet[]::new);
    return c -> {
      for (CharacterSet set : all) {
        if (set.contains(c)) {
          return true;
        }
      }
      return false;
    };
  }

  default CharacterSet negated() {
    return c -> !contains(c);
  }

  default CharacterSet without(int excluded) {
    return c -> c != excluded && contains(c);
  }

  /// Only the ASCII digits, from which numbers are parsed.
  CharacterSet DIGIT = range('0', '9');

  /// As in `C.UTF-8`: with the vowel signs that words of many scripts need, and their digits.
  CharacterSet ALPHANUMERIC = c -> Character.isAlphabetic(c) || Character.isDigit(c);

  CharacterSet ALPHA = c -> ALPHANUMERIC.contains(c) && !DIGIT.contains(c);

  CharacterSet SPACE =
      c -> c == ' ' || (c >= '\t' && c <= '\r') || (c > 127 && Character.isWhitespace(c));
  CharacterSet WORD = c -> ALPHANUMERIC.contains(c) || c == '_';
}
