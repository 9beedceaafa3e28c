package io.halcyon.sql.lexer;

/// Replaces the constants of one statement by parameters, and drops its comments. Not thread-safe.
///
/// The values of `SET` and the names of savepoints count as constants. The column numbers of `ORDER
/// BY` and `GROUP BY` do not.
public final class Normalizer {
  private static final int CHARS_MAX = 8_192;
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;
  private static final int NO_DEPTH = Integer.MIN_VALUE;

  private final TokenList tokens;
  private final int from;
  private int depth;
  // The parenthesis depth of the list that follows BY.
  private int byDepth = NO_DEPTH;
  private boolean namesAreValues;
  // The index at which the next value of a setting would be.
  private int valueAt = -1;
  private boolean inBody;

  private Normalizer(TokenList tokens, int from) {
    this.tokens = tokens;
    this.from = from;
  }

  /// Returns a hash (FNV-1a) that is equal for statements which differ only in constants,
  /// parameters, spacing, comments and letter case. It builds no text.
  ///
  /// @param to the index after the statement's last token
  public static long fingerprint(TokenList tokens, int from, int to) {
    Normalizer walk = new Normalizer(tokens, from);
    long hash = FNV_OFFSET;
    for (int i = from; i < to; i++) {
      if (!walk.isSign(i)) {
        String text =
            walk.isConstant(i) || tokens.kind(i) == TokenKind.PARAMETER ? "$" : tokens.text(i);
        for (int at = 0; at < text.length(); at++) {
          hash = (hash ^ text.charAt(at)) * FNV_PRIME;
        }
        hash *= FNV_PRIME;
      }
    }
    return hash;
  }

  /// Returns the normalized text of the statement between two offsets; a long one ends in `...`.
  public static String text(String source, int start, int end) {
    boolean cut = end - start > CHARS_MAX;
    String sql = source.substring(start, cut ? start + CHARS_MAX : end);
    TokenList tokens = Lexer.scan(sql);
    Normalizer walk = new Normalizer(tokens, 0);
    long parameter = lastParameter(tokens);
    StringBuilder text = new StringBuilder();
    // The last token is END. A truncated string or comment is an ERROR.
    for (int i = 0; i < tokens.count() - 1 && tokens.kind(i) != TokenKind.ERROR; i++) {
      if (i > 0 && tokens.start(i) > tokens.end(i - 1)) {
        text.append(' ');
      }
      if (walk.isConstant(i)) {
        text.append('$').append(++parameter);
      } else if (!walk.isSign(i)) {
        text.append(sql, tokens.start(i), tokens.end(i));
      }
    }
    return text + (cut ? " ..." : "");
  }

  private static long lastParameter(TokenList tokens) {
    long last = 0;
    for (int i = 0; i < tokens.count(); i++) {
      if (tokens.kind(i) == TokenKind.PARAMETER) {
        String digits = tokens.source().substring(tokens.start(i) + 1, tokens.end(i));
        last = Math.max(last, digits.matches("[0-9]{1,9}") ? Long.parseLong(digits) : 0);
      }
    }
    return last;
  }

  /// Must be called for the tokens in order.
  private boolean isConstant(int i) {
    if (i == valueAt && isValueOfSetting(i)) {
      return true;
    }
    return switch (tokens.kind(i)) {
      case STRING, BITS, HEX, NUMERIC -> true;
      case INTEGER -> !isColumnNumber(i);
      case IDENTIFIER -> namesAreValues;
      case KEYWORD, SYMBOL, OPERATOR -> isConstantWord(i);
      case PARAMETER, ERROR, END -> false;
    };
  }

  /// A value needs no quotes, and may be a keyword.
  private boolean isValueOfSetting(int i) {
    return switch (tokens.kind(i)) {
      case SYMBOL, OPERATOR -> {
        valueAt++;
        yield false;
      }
      case PARAMETER, ERROR, END -> false;
      case IDENTIFIER, KEYWORD, STRING, BITS, HEX, INTEGER, NUMERIC -> {
        valueAt = is(i + 1, ",") ? i + 2 : -1;
        yield !is(i, "default");
      }
    };
  }

  /// Returns whether a token follows `SET name` in a statement that changes or stores a setting.
  private boolean followsNameOfSetting(int i) {
    if (inBody || !(is(from, "set") || is(from, "alter") || is(from, "create"))) {
      return false;
    }
    int name = i - 1;
    while (is(name - 1, ".")) {
      name -= 2;
    }
    return is(from, "set") || is(name - 1, "set");
  }

  private boolean isConstantWord(int i) {
    switch (tokens.text(i)) {
      case "true", "false", "null" -> {
        return !is(i - 1, "is") && !is(i - 1, "not");
      }
      case "(", "[" -> depth++;
      case ")", "]" -> byDepth = --depth < byDepth ? NO_DEPTH : byDepth;
      case "by" -> byDepth = is(i - 1, "order") || is(i - 1, "group") ? depth : byDepth;
      case "select", "returning" -> byDepth = depth == byDepth ? NO_DEPTH : byDepth;
      case "savepoint", "release", "rollback", "deallocate" -> namesAreValues |= i == from;
      case "=", "to" -> valueAt = followsNameOfSetting(i) ? i + 1 : valueAt;
      case "atomic" -> inBody |= is(i - 1, "begin");
      default -> {
        // Other words do not affect the following tokens.
      }
    }
    return false;
  }

  private boolean isColumnNumber(int i) {
    return depth == byDepth
        && (is(i - 1, "by") || is(i - 1, ","))
        && switch (tokens.kind(i + 1)) {
          case KEYWORD, END -> true;
          default -> is(i + 1, ",") || is(i + 1, ")") || is(i + 1, ";");
        };
  }

  /// Returns whether a token is the minus of a negative number.
  private boolean isSign(int i) {
    return is(i, "-")
        && i > from
        && (tokens.kind(i + 1) == TokenKind.INTEGER || tokens.kind(i + 1) == TokenKind.NUMERIC)
        && switch (tokens.kind(i - 1)) {
          case SYMBOL, OPERATOR -> !is(i - 1, ")") && !is(i - 1, "]");
          case KEYWORD ->
              switch (tokens.text(i - 1)) {
                case "select", "between", "and", "or", "where", "when", "then", "else" -> true;
                default -> false;
              };
          default -> false;
        };
  }

  private boolean is(int i, String word) {
    return i >= from
        && switch (tokens.kind(i)) {
          case KEYWORD, SYMBOL, OPERATOR -> tokens.text(i).equals(word);
          default -> false;
        };
  }
}
