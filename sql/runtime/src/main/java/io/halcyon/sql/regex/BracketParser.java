package io.halcyon.sql.regex;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses bracket expressions.
final class BracketParser {
  private final RegexParser parser;

  BracketParser(RegexParser parser) {
    this.parser = parser;
  }

  private static RuntimeException unbalanced() {
    return RegexParser.invalid("brackets [] not balanced");
  }

  /// Parses the text after the opening bracket.
  Node bracket() {
    if (parser.startsWith("[:<:]]")) {
      parser.skip(6);
      return parser.boundary(Node.Boundary.Kind.WORD_START);
    }
    if (parser.startsWith("[:>:]]")) {
      parser.skip(6);
      return parser.boundary(Node.Boundary.Kind.WORD_END);
    }
    boolean negated = parser.peek() == '^';
    if (negated) {
      parser.skip(1);
    }
    List<CharacterSet> items = new ArrayList<>();
    while (items.isEmpty() || parser.peek() != ']') {
      if (parser.peek() < 0) {
        throw unbalanced();
      }
      // A hyphen is literal only at either end, or as the end of a range.
      requireRange(items.isEmpty() || !atRangeHyphen());
      items.add(item());
    }
    parser.skip(1);
    CharacterSet cased = CharacterSet.union(items);
    if (!negated) {
      return new Node.One(cased);
    }
    CharacterSet rest = cased.negated();
    return new Node.One(parser.flags().newlineStops() ? rest.without('\n') : rest);
  }

  private CharacterSet item() {
    if (parser.startsWith("[:")) {
      return named();
    }
    if (parser.peek() == '\\') {
      @Nullable CharacterSet shorthand = RegexEscapes.shorthand(parser, parser.peekAhead(1), false);
      if (shorthand != null) {
        parser.skip(2);
        return shorthand;
      }
    }
    boolean equivalenceClass = parser.startsWith("[=");
    int from = character();
    if (equivalenceClass || !atRangeHyphen()) {
      return parser.setOf(from);
    }
    parser.skip(1);
    if (parser.peek() < 0) {
      throw unbalanced();
    }
    requireRange(!parser.startsWith("[:") && !parser.startsWith("[="));
    requireRange(
        parser.peek() != '\\'
            || RegexEscapes.shorthand(parser, parser.peekAhead(1), false) == null);
    int to = character();
    requireRange(from <= to);
    return parser.setOf(from, to);
  }

  private boolean atRangeHyphen() {
    return parser.peek() == '-' && parser.peekAhead(1) != ']';
  }

  private static void requireRange(boolean valid) {
    if (!valid) {
      throw RegexParser.invalid("invalid character range");
    }
  }

  private int character() {
    if (parser.startsWith("[.") || parser.startsWith("[=")) {
      int mark = parser.peekAhead(1);
      int c = parser.peekAhead(2);
      if (parser.peekAhead(3) != mark || parser.peekAhead(4) != ']') {
        throw RegexParser.invalid("invalid collating element");
      }
      parser.skip(5);
      return c;
    }
    int c = parser.next();
    if (c != '\\') {
      return c;
    }
    if (parser.peek() < 0) {
      throw RegexParser.invalid("invalid escape \\ sequence");
    }
    return RegexEscapes.character(parser);
  }

  private CharacterSet named() {
    parser.skip(2);
    StringBuilder name = new StringBuilder();
    while (parser.peek() >= 0 && !parser.startsWith(":]")) {
      name.appendCodePoint(parser.next());
    }
    if (parser.peek() < 0) {
      throw unbalanced();
    }
    parser.skip(2);
    // The control characters are the same in all locales.
    return "cntrl".contentEquals(name)
        ? c -> c < 32 || (c >= 127 && c < 160)
        : parser.known(members(name.toString()));
  }

  private CharacterSet members(String name) {
    return switch (name) {
      case "alpha" -> CharacterSet.ALPHA;
      case "digit" -> CharacterSet.DIGIT;
      case "alnum" -> CharacterSet.ALPHANUMERIC;
      case "ascii" -> CharacterSet.range(0, 127);
      case "upper" -> parser.flags().ignoreCase() ? CharacterSet.ALPHA : Character::isUpperCase;
      case "lower" -> parser.flags().ignoreCase() ? CharacterSet.ALPHA : Character::isLowerCase;
      case "space" -> CharacterSet.SPACE;
      case "blank" -> c -> c == ' ' || c == '\t';
      case "punct" -> BracketParser::isPunctuation;
      case "print" -> c -> !Character.isISOControl(c) && Character.isDefined(c);
      case "graph" ->
          c ->
              !Character.isISOControl(c)
                  && Character.isDefined(c)
                  && !CharacterSet.SPACE.contains(c);
      case "xdigit" -> c -> c < 128 && Character.digit(c, 16) >= 0;
      case "word" -> CharacterSet.WORD;
      default -> throw RegexParser.invalid("invalid character class");
    };
  }

  private static boolean isPunctuation(int c) {
    boolean visible =
        !Character.isISOControl(c) && Character.isDefined(c) && !CharacterSet.SPACE.contains(c);
    return visible && !CharacterSet.ALPHANUMERIC.contains(c);
  }
}
