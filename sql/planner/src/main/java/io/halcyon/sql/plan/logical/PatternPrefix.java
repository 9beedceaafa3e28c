package io.halcyon.sql.plan.logical;

import io.halcyon.sql.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Finds the text with which all matches of a pattern begin. Stateless.
final class PatternPrefix {
  private static final String SPECIAL = "\\.[](){}*+?^$|";

  private PatternPrefix() {}

  /// Returns what maps the patterns of a function to their prefixes, which may be empty; null if
  /// the function has no such patterns.
  static @Nullable UnaryOperator<String> of(Function function) {
    return switch (function.implementation()) {
      case "textlike" -> PatternPrefix::ofLike;
      case "textregexeq" -> PatternPrefix::ofRegex;
      case "text_starts_with" -> UnaryOperator.identity();
      default -> null;
    };
  }

  private static String ofLike(String pattern) {
    StringBuilder prefix = new StringBuilder();
    for (int at = 0; at < pattern.length() && "%_".indexOf(pattern.charAt(at)) < 0; at++) {
      if (pattern.charAt(at) == '\\' && ++at == pattern.length()) {
        return "";
      }
      prefix.append(pattern.charAt(at));
    }
    return prefix.toString();
  }

  private static String ofRegex(String pattern) {
    // A comment may stand between a character and its quantifier.
    if (!pattern.startsWith("^") || pattern.contains("|") || pattern.contains("(?#")) {
      return "";
    }
    StringBuilder prefix = new StringBuilder();
    int at = groupedStart(pattern);
    while (at < pattern.length()) {
      boolean escaped =
          pattern.charAt(at) == '\\'
              && at + 1 < pattern.length()
              && isPunctuation(pattern.charAt(at + 1));
      if (!escaped && SPECIAL.indexOf(pattern.charAt(at)) >= 0) {
        break;
      }
      int character = pattern.codePointAt(escaped ? ++at : at);
      at += Character.charCount(character);
      if (at < pattern.length() && "*?{".indexOf(pattern.charAt(at)) >= 0) {
        break;
      }
      prefix.appendCodePoint(character);
    }
    return prefix.toString();
  }

  /// Returns where the literal text begins. `SIMILAR TO` and psql put the whole pattern in a group.
  private static int groupedStart(String pattern) {
    int inside = pattern.startsWith("^(?:") ? 4 : pattern.startsWith("^(") ? 2 : 1;
    return pattern.endsWith(")$") && pattern.indexOf(')') == pattern.length() - 2 ? inside : 1;
  }

  private static boolean isPunctuation(char character) {
    return character < 128 && !Character.isLetterOrDigit(character);
  }
}
