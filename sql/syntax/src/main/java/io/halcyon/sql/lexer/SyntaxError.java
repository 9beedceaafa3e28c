package io.halcyon.sql.lexer;

import org.jspecify.annotations.Nullable;

/// The exception that the lexer and the parser throw for text that Halcyon cannot parse.
///
/// It carries the fields of a PostgreSQL error: SQLSTATE, message and position. It has no stack
/// trace, because it describes the client's text and not the server's code.
public final class SyntaxError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String sqlState;
  private final int position;
  private final @Nullable String hint;

  /// @param position the one-based character position in the text; 0 if there is none
  public SyntaxError(String sqlState, String message, int position, @Nullable String hint) {
    super(message, null, false, false);
    this.sqlState = sqlState;
    this.position = position;
    this.hint = hint;
  }

  /// Creates an error at a zero-based UTF-16 offset into `text`.
  public static SyntaxError at(String sqlState, String message, String text, int offset) {
    int limit = Math.min(offset, text.length());
    return new SyntaxError(sqlState, message, text.codePointCount(0, limit) + 1, null);
  }

  public String sqlState() {
    return sqlState;
  }

  /// Returns the one-based character position of the error, or 0 if there is none.
  public int position() {
    return position;
  }

  public @Nullable String hint() {
    return hint;
  }

  /// Returns code, text and position in one line.
  public String summary() {
    return sqlState + ": " + getMessage() + (position > 0 ? " (position " + position + ")" : "");
  }
}
