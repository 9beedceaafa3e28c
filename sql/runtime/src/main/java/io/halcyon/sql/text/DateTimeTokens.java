package io.halcyon.sql.text;

import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.text.scalar.Spaces;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Splits the text of a date, time or interval into tokens (PostgreSQL manual, B.1). Spaces and
/// other ASCII punctuation only separate them.
final class DateTimeTokens {
  private static final int TOKENS_MAX = 25;
  private static final String NAME_TAIL = "[-+/_.:a-z0-9]*+";

  // In each list, the first matching shape wins.
  private static final Shape NUMBER = new Shape(Kind.NUMBER, "\\d++(?:\\.\\d++)?+|\\.\\d*+");

  /// Keyed by the character that follows the first digits.
  private static final Map<Character, List<Shape>> NUMERIC =
      Map.of(
          ':', List.of(new Shape(Kind.CLOCK, "[\\d:.]++")),
          '-', List.of(new Shape(Kind.COMPOUND, joinedBy('-'))),
          '/', List.of(new Shape(Kind.COMPOUND, joinedBy('/'))),
          '.', List.of(new Shape(Kind.COMPOUND, joinedBy('.')), NUMBER));

  private static final List<Shape> SIGNED =
      List.of(
          new Shape(Kind.SIGNED, "[-+]\\s*+\\d[\\d:.-]*+"),
          new Shape(Kind.WORD, "[-+]\\s*+[a-z]++"));
  private static final List<Shape> AFTER_KEYWORD =
      List.of(
          new Shape(Kind.COMPOUND, "[a-z]++[-/.]" + NAME_TAIL), new Shape(Kind.WORD, "[a-z]++"));

  /// Only a non-keyword can begin a zone such as `EST5EDT` or `UTC+3`.
  private static final List<Shape> AFTER_NAME =
      List.of(
          new Shape(Kind.COMPOUND, "[a-z]++[-/.+\\d]" + NAME_TAIL),
          new Shape(Kind.WORD, "[a-z]++"));

  private DateTimeTokens() {}

  enum Kind {
    /// `12`, `12.5`
    NUMBER,
    /// `-8`, `+05:30`, `-1-2`
    SIGNED,
    /// `04:05:06.7`
    CLOCK,
    /// `1999-01-08`, `8/jan/99`, `europe/rome`
    COMPOUND,
    /// `jan`, `-infinity`
    WORD
  }

  /// @param text in lower case, without spaces
  record Token(Kind kind, String text) {}

  private record Shape(Kind kind, Pattern pattern) {
    Shape(Kind kind, String pattern) {
      this(kind, Pattern.compile(pattern));
    }
  }

  /// Two numbers with a point between them are one number, not a compound.
  private static String joinedBy(char delimiter) {
    return "\\d++[%1$c](?:\\d++(?:[%1$c][\\d%1$c]*+)%2$s|(?!\\d)[a-z\\d%1$c]*+)"
        .formatted(delimiter, delimiter == '.' ? "" : "?+");
  }

  /// Returns the tokens; none if the text is malformed.
  static List<Token> of(String written) {
    ValueLimit.requireParts(written.length());
    for (int i = 0; i < written.length(); i++) {
      char c = written.charAt(i);
      if (c >= 0x7f || (c < ' ' && !Spaces.isSpace(c))) {
        return List.of();
      }
    }
    String text = written.toLowerCase(Locale.ROOT);
    List<Token> tokens = new ArrayList<>();
    for (int at = 0; at < text.length(); ) {
      List<Shape> shapes = shapesAt(text, at);
      at = shapes == null ? at + 1 : take(shapes, text, at, tokens);
      if (at < 0 || tokens.size() > TOKENS_MAX) {
        return List.of();
      }
    }
    return tokens;
  }

  /// Returns null at a separator.
  private static @Nullable List<Shape> shapesAt(String text, int at) {
    char first = text.charAt(at);
    if (Spaces.isDigit(first) || first == '.') {
      int end = at;
      while (end < text.length() - 1 && Spaces.isDigit(text.charAt(end))) {
        end++;
      }
      return NUMERIC.getOrDefault(text.charAt(end), List.of(NUMBER));
    }
    if (!Character.isLetter(first)) {
      return first == '+' || first == '-' ? SIGNED : null;
    }
    int end = at;
    while (end < text.length() && Character.isLetter(text.charAt(end))) {
      end++;
    }
    return DateTimeWords.isKnown(text.substring(at, end)) ? AFTER_KEYWORD : AFTER_NAME;
  }

  /// Adds the next token and returns its end; -1 if no shape fits.
  private static int take(List<Shape> shapes, String text, int at, List<Token> tokens) {
    for (Shape shape : shapes) {
      Matcher matcher = shape.pattern().matcher(text).region(at, text.length());
      if (matcher.lookingAt()) {
        String token = matcher.group();
        boolean spaced = token.length() > 1 && Spaces.isSpace(token.charAt(1));
        tokens.add(
            new Token(shape.kind(), spaced ? token.charAt(0) + token.substring(1).strip() : token));
        return matcher.end();
      }
    }
    return -1;
  }
}
