package io.halcyon.cli.sql;

import io.halcyon.cli.input.Encodings;
import io.halcyon.cli.sql.SqlLexer.Kind;
import io.halcyon.cli.sql.SqlLexer.Token;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The parts of a `COPY` statement or `\copy` command that the client needs.
///
/// @param sql the statement sent to the router: a UTF-8 copy from `STDIN` or to `STDOUT`
/// @param in whether data goes into a table
/// @param target the file name as written, including its quotes, or a keyword such as `stdin`
/// @param encoding the encoding that the options declare; null if there is none
/// @param binary whether the data is in binary format
record CopyStatement(
    String sql, boolean in, Token target, @Nullable Charset encoding, boolean binary) {
  private static final Pattern MAY_BE = Pattern.compile("(?i)copy\\b|/\\*");

  /// Parses a `COPY` statement; returns empty for any other text.
  ///
  /// @throws IllegalArgumentException if the statement declares an unknown encoding
  static Optional<CopyStatement> of(String text) {
    if (!MAY_BE.matcher(text).lookingAt()) {
      return Optional.empty();
    }
    List<Token> tokens = SqlLexer.tokens(text);
    int first = significant(tokens, 0);
    if (first == tokens.size() || !tokens.get(first).is("copy")) {
      return Optional.empty();
    }
    int depth = 0;
    for (int i = first; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
      if (depth == 0 && (token.is("from") || token.is("to")) && !tokens.get(i - 1).is(".")) {
        int target = significant(tokens, i + 1);
        return target == tokens.size()
            ? Optional.empty()
            : Optional.of(parse(tokens, token.is("from"), target));
      }
    }
    return Optional.empty();
  }

  /// Returns whether the data passes through the client's own input or output.
  boolean usesStandardStream() {
    return target.is(in ? "stdin" : "stdout");
  }

  private static CopyStatement parse(List<Token> tokens, boolean in, int target) {
    // An unquoted file name may span several tokens.
    int end = target + 1;
    while (tokens.get(target).kind() != Kind.QUOTED
        && end < tokens.size()
        && tokens.get(end).kind() != Kind.BLANK
        && !tokens.get(end).is("(")) {
      end++;
    }
    String stream = in ? "STDIN" : "STDOUT";
    Token name = new Token(tokens.get(target).kind(), text(tokens.subList(target, end)));
    StringBuilder sql = new StringBuilder(text(tokens.subList(0, target)));
    sql.append(name.is(stream) ? name.text() : " " + stream + " ");
    Charset encoding = null;
    boolean binary = false;
    int depth = 0;
    Token previous = name;
    for (int i = end; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (token.is("where") && depth == 0) {
        sql.append(text(tokens.subList(i, tokens.size())));
        break;
      }
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
      boolean value = token.kind() == Kind.QUOTED || (token.kind() == Kind.WORD && depth == 1);
      if (value && depth <= 1 && previous.is("encoding")) {
        encoding = Encodings.named(token.unquoted());
        sql.append("'UTF8'");
      } else {
        sql.append(token.text());
      }
      binary |=
          depth == 0
              ? token.is("binary")
              : previous.is("format") && token.unquoted().equalsIgnoreCase("binary");
      previous = token.kind() == Kind.BLANK ? previous : token;
    }
    return new CopyStatement(sql.toString(), in, name, encoding, binary);
  }

  private static int significant(List<Token> tokens, int from) {
    int index = from;
    while (index < tokens.size() && tokens.get(index).kind() == Kind.BLANK) {
      index++;
    }
    return index;
  }

  private static String text(List<Token> tokens) {
    return String.join("", tokens.stream().map(Token::text).toList());
  }
}
