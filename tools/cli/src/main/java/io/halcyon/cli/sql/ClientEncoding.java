package io.halcyon.cli.sql;

import io.halcyon.cli.input.Encodings;
import io.halcyon.cli.sql.SqlLexer.Kind;
import io.halcyon.cli.sql.SqlLexer.Token;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// The encoding of the files that the command reads and writes. The command converts them itself
/// and the session stays UTF-8, so statements that set `client_encoding` are handled here. Not
/// thread-safe.
final class ClientEncoding {
  private static final Pattern MAY_SET = Pattern.compile("(?i)(re)?set\\b|/\\*");

  private final Charset initial;
  private Charset current;

  ClientEncoding(Charset initial) {
    this.initial = initial;
    this.current = initial;
  }

  Charset current() {
    return current;
  }

  /// @throws IllegalArgumentException if there is no such encoding
  void set(String name) {
    current = Encodings.named(name);
  }

  void reset() {
    current = initial;
  }

  /// Applies a statement if it sets or resets `client_encoding`.
  ///
  /// @return its command tag; empty if it is another statement
  /// @throws IllegalArgumentException if the encoding is unknown
  String apply(String sql) {
    if (!MAY_SET.matcher(sql).lookingAt()) {
      return "";
    }
    List<Token> tokens =
        SqlLexer.tokens(sql).stream().filter(token -> token.kind() != Kind.BLANK).toList();
    String words =
        String.join(" ", tokens.stream().map(Token::unquoted).toList()).toLowerCase(Locale.ROOT);
    if (words.equals("reset client_encoding")) {
      reset();
      return "RESET";
    }
    if (words.equals("reset all")) {
      reset();
    }
    if (!words.matches("set (session )?(client_encoding (to|=)|names) \\S+")) {
      return "";
    }
    if (tokens.getLast().is("default")) {
      reset();
    } else {
      set(tokens.getLast().unquoted());
    }
    return "SET";
  }
}
