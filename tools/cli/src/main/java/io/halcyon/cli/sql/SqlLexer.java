package io.halcyon.cli.sql;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tokenizes SQL just enough to find where statements end: quotes (`'…'`, `E'…'`, `"…"`,
/// `$tag$…$tag$`), nested comments, words and single symbols. The concatenated tokens equal the
/// input. Reads each character once. Not thread-safe.
final class SqlLexer {
  /// The longest statement that a router accepts.
  static final int CHARS_MAX = 64 << 20;

  enum Kind {
    /// A blank, a line end or a comment.
    BLANK,
    WORD,
    /// A string or a name in quotes.
    QUOTED,
    /// A quote or comment that is still open at the end of the input.
    UNCLOSED,
    SYMBOL
  }

  record Token(Kind kind, String text) {
    /// Returns whether it is this keyword or symbol.
    boolean is(String keyword) {
      return text.equalsIgnoreCase(keyword);
    }

    /// Returns the text without plain single or double quotes around it.
    String unquoted() {
      String quote = text.substring(0, 1);
      return kind == Kind.QUOTED && "'\"".contains(quote)
          ? text.substring(1, text.length() - 1).replace(quote + quote, quote)
          : text;
    }
  }

  private final TextInput input;
  private StringBuilder text = new StringBuilder();
  private long line;

  /// Whether the last non-blank token was an `E'…'` string, which a string on a later line
  /// continues.
  private boolean afterEscapeString;

  SqlLexer(TextInput input) {
    this.input = input;
  }

  /// Returns all tokens of a text.
  static List<Token> tokens(String sql) {
    SqlLexer lexer = new SqlLexer(TextInput.of(sql));
    List<Token> tokens = new ArrayList<>();
    try {
      for (Token token = lexer.next(); token != null; token = lexer.next()) {
        tokens.add(token);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
    return tokens;
  }

  /// Returns the next token; null at the end.
  @Nullable Token next() throws IOException {
    line = input.line();
    text = new StringBuilder();
    int c = take();
    if (c < 0) {
      return null;
    }
    boolean continues = afterEscapeString;
    afterEscapeString = false;
    Kind kind = rest(c, continues);
    afterEscapeString |= continues && kind == Kind.BLANK;
    return new Token(kind, text.toString());
  }

  private Kind rest(int first, boolean afterEscapes) throws IOException {
    if (first == '\'' || first == '"') {
      return quoted(first, first == '\'' && afterEscapes);
    }
    if ((first == 'e' || first == 'E') && takeIf('\'')) {
      return quoted('\'', true);
    }
    if (first == '-' && takeIf('-')) {
      while (input.peek() >= 0 && input.peek() != '\n' && input.peek() != '\r') {
        take();
      }
      return Kind.BLANK;
    }
    if (first == '/' && takeIf('*')) {
      return comment();
    }
    if (first == '$') {
      return dollarQuoted();
    }
    if (first == '\uFEFF') {
      return Kind.SYMBOL;
    }
    if (isWordPart(first)) {
      while (isWordPart(input.peek()) || input.peek() == '$') {
        take();
      }
      return Kind.WORD;
    }
    if (first == ':' || first == '\r') {
      boolean _ = takeIf(first == ':' ? ':' : '\n');
    }
    return Character.isWhitespace(first) ? Kind.BLANK : Kind.SYMBOL;
  }

  private static boolean isWordPart(int c) {
    return c >= 0x80 || c == '_' || (c >= 0 && Character.isLetterOrDigit(c));
  }

  private Kind quoted(int quote, boolean escapes) throws IOException {
    for (int c = take(); c >= 0; c = take()) {
      if (escapes && c == '\\') {
        take();
      } else if (c == quote && !takeIf(quote)) {
        afterEscapeString = escapes;
        return Kind.QUOTED;
      }
    }
    return Kind.UNCLOSED;
  }

  private Kind comment() throws IOException {
    int depth = 1;
    for (int c = take(); c >= 0; c = take()) {
      if (c == '/' && takeIf('*')) {
        depth++;
      } else if (c == '*' && takeIf('/') && --depth == 0) {
        return Kind.BLANK;
      }
    }
    return Kind.UNCLOSED;
  }

  private Kind dollarQuoted() throws IOException {
    boolean parameter = input.peek() >= '0' && input.peek() <= '9';
    while (isWordPart(input.peek())) {
      take();
    }
    if (parameter || !takeIf('$')) {
      return Kind.SYMBOL;
    }
    String tag = text.toString();
    int lastDollar = -1;
    for (int c = take(); c >= 0; c = take()) {
      if (c == '$') {
        if (lastDollar == text.length() - tag.length() && text.substring(lastDollar).equals(tag)) {
          return Kind.QUOTED;
        }
        lastDollar = text.length() - 1;
      }
    }
    return Kind.UNCLOSED;
  }

  private boolean takeIf(int wanted) throws IOException {
    return input.peek() == wanted && take() >= 0;
  }

  private int take() throws IOException {
    int c = input.read();
    if (c >= 0 && text.append((char) c).length() > CHARS_MAX) {
      throw new InvalidInputException(
          line, "a quote or comment is not closed within " + CHARS_MAX + " characters");
    }
    return c;
  }
}
