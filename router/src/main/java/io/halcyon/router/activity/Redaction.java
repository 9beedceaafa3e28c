package io.halcyon.router.activity;

import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.TokenList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Redacts data and passwords from a statement's text. Constants become `?` and comments are
/// removed. Everything from the first lexical error on is dropped.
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
    for (int i = 0; i < tokens.count(); i++) {
      if (i > 0 && tokens.start(i) > tokens.end(i - 1)) {
        text.append(' ');
      }
      switch (tokens.kind(i)) {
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
}
