package io.halcyon.router.activity;

import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.TokenKind;
import io.halcyon.sql.lexer.TokenList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Redacts data and passwords from a statement's text. Constants and the values of settings become
/// `?`, and comments are removed. Everything from the first lexical error on is dropped.
public final class Redaction {
  private static final int CHARS_MAX = 2_000;

  /// Everything after this pattern is dropped, because a wrongly quoted password is not a constant.
  private static final Pattern PASSWORD =
      Pattern.compile(
          "(?is)\\b(create|alter) ((role|user|group)\\b.*?\\bpassword|subscription\\b.*?\\bconnection)\\b");

  private Redaction() {}

  public static String of(String sql) {
    String text = withoutConstants(sql);
    Matcher password = PASSWORD.matcher(text);
    return password.find() ? text.substring(0, password.end()) + " ?" : text;
  }

  private static String withoutConstants(String sql) {
    TokenList tokens = Lexer.scan(sql.substring(0, Math.min(sql.length(), CHARS_MAX)));
    StringBuilder text = new StringBuilder();
    int first = 0;
    // A value needs no quotes, and may be malformed, so the rest of its statement is left out.
    int valueAt = Integer.MAX_VALUE;
    for (int i = 0; i < tokens.count(); i++) {
      TokenKind kind = tokens.kind(i);
      if (isSymbol(tokens, i, ";") || kind == TokenKind.END || kind == TokenKind.ERROR) {
        first = i + 1;
        valueAt = Integer.MAX_VALUE;
      } else if (i > valueAt) {
        continue;
      } else if (isWord(tokens, i, "set") && isWord(tokens, first, "set", "alter", "create")) {
        valueAt = Math.min(valueAt, valueOfSetting(tokens, i));
      }
      if (i > 0 && tokens.start(i) > tokens.end(i - 1)) {
        text.append(' ');
      }
      switch (i == valueAt ? TokenKind.STRING : kind) {
        case STRING, BITS, HEX, INTEGER, NUMERIC -> text.append('?');
        case IDENTIFIER, KEYWORD, SYMBOL, OPERATOR, PARAMETER ->
            text.append(sql, tokens.start(i), tokens.end(i));
        case ERROR -> {
          return text + "...";
        }
        case END -> text.append(sql.length() > CHARS_MAX ? "..." : "");
      }
    }
    return text.toString().strip();
  }

  /// Returns the index of the value that a `SET` assigns; the greatest integer if it assigns none.
  private static int valueOfSetting(TokenList tokens, int set) {
    int name = set + 1;
    if (isWord(tokens, name, "local", "session") && !isSymbol(tokens, name + 1, ".")) {
      name++;
    }
    int next = name + 1;
    while (isSymbol(tokens, next, ".")) {
      next += 2;
    }
    if (isSymbol(tokens, next, "=") || isWord(tokens, next, "to")) {
      return next + 1;
    }
    return next > name + 1 ? next : Integer.MAX_VALUE;
  }

  private static boolean isWord(TokenList tokens, int index, String... words) {
    return index < tokens.count()
        && tokens.kind(index) == TokenKind.KEYWORD
        && List.of(words).contains(tokens.text(index));
  }

  private static boolean isSymbol(TokenList tokens, int index, String symbol) {
    return index < tokens.count()
        && (tokens.kind(index) == TokenKind.SYMBOL || tokens.kind(index) == TokenKind.OPERATOR)
        && tokens.source().startsWith(symbol, tokens.start(index));
  }
}
