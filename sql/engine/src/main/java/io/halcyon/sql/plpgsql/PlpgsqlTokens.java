package io.halcyon.sql.plpgsql;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.TokenKind;
import io.halcyon.sql.lexer.TokenList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The token stream of one PL/pgSQL text.
final class PlpgsqlTokens {
  private final TokenList tokens;
  private final String text;
  private int at;
  private int line = 1;
  private int lineCountedTo;

  PlpgsqlTokens(String text) {
    this.text = text;
    this.tokens = Lexer.scan(text);
  }

  /// Returns the line of the next token, counted from 1.
  int line() {
    for (; lineCountedTo < tokens.start(at); lineCountedTo++) {
      if (text.charAt(lineCountedTo) == '\n') {
        line++;
      }
    }
    return line;
  }

  boolean atEnd() {
    return tokens.kind(at) == TokenKind.END;
  }

  /// Returns whether the next token is one of the given words or symbols.
  boolean is(String... words) {
    return isAt(at, words);
  }

  /// Returns whether the token `count` positions after the next is one of the given words or
  /// symbols.
  boolean isAhead(int count, String... words) {
    return isAt(Math.min(at + count, tokens.count() - 1), words);
  }

  private boolean isAt(int index, String... words) {
    boolean plain =
        switch (tokens.kind(index)) {
          case KEYWORD, SYMBOL, OPERATOR -> true;
          case IDENTIFIER -> !text.startsWith("\"", tokens.start(index));
          default -> false;
        };
    return plain && Arrays.asList(words).contains(tokens.text(index));
  }

  boolean accept(String... words) {
    boolean found = is(words);
    at += found ? 1 : 0;
    return found;
  }

  /// Consumes the given words in order, or throws a syntax error.
  void expect(String... words) {
    for (String word : words) {
      if (!accept(word)) {
        throw unexpected();
      }
    }
  }

  /// Consumes `:=` or `=`, or throws a syntax error.
  void expectAssignment() {
    if (!accept(":=", "=")) {
      throw unexpected();
    }
  }

  boolean isString() {
    return tokens.kind(at) == TokenKind.STRING;
  }

  String string() {
    if (!isString()) {
      throw unexpected();
    }
    return tokens.text(at++);
  }

  String name() {
    if (tokens.kind(at) != TokenKind.IDENTIFIER && tokens.kind(at) != TokenKind.KEYWORD) {
      throw unexpected();
    }
    return tokens.text(at++);
  }

  /// Reads the name of a variable, which may be the number of a parameter.
  String variable() {
    if (tokens.kind(at) != TokenKind.PARAMETER) {
      return name();
    }
    at++;
    return text.substring(tokens.start(at - 1), tokens.end(at - 1));
  }

  /// Returns whether the next token is one of the given names, quoted or not.
  boolean isAmong(Set<String> names) {
    return (tokens.kind(at) == TokenKind.IDENTIFIER || tokens.kind(at) == TokenKind.KEYWORD)
        && names.contains(tokens.text(at));
  }

  /// Reads a dotted name.
  List<String> path() {
    List<String> parts = new ArrayList<>();
    do {
      parts.add(parts.isEmpty() ? variable() : name());
    } while (accept("."));
    return List.copyOf(parts);
  }

  /// Reads a comma-separated list of dotted names.
  List<List<String>> paths() {
    List<List<String>> paths = new ArrayList<>();
    do {
      paths.add(path());
    } while (accept(","));
    return List.copyOf(paths);
  }

  /// Consumes at least one token, up to but excluding one of the given words, and returns the
  /// consumed text. Words inside parentheses, brackets and `CASE` do not end it.
  String upTo(String... words) {
    int start = at;
    int open = 0;
    while (open > 0 || !is(words)) {
      if (tokens.kind(at) == TokenKind.ERROR) {
        throw new SqlError(SqlState.SYNTAX_ERROR, String.valueOf(tokens.error()));
      }
      if (atEnd() || is(";")) {
        throw unexpected();
      }
      // After a dot or AS any word is a name.
      boolean named = at > start && isAt(at - 1, ".", "as");
      if (is("(", "[") || (is("case") && !named)) {
        open++;
      } else if (open > 0 && (is(")", "]") || (is("end") && !named))) {
        open--;
      }
      at++;
    }
    if (start == at) {
      throw unexpected();
    }
    return text.substring(tokens.start(start), tokens.end(at - 1));
  }

  /// Reads comma-separated expressions, up to one of the given words.
  List<String> listUpTo(String... words) {
    String[] ends = Stream.concat(Stream.of(","), Stream.of(words)).toArray(String[]::new);
    List<String> list = new ArrayList<>();
    do {
      list.add(upTo(ends));
    } while (accept(","));
    return List.copyOf(list);
  }

  /// Returns whether the last consumed token is one of the given words.
  boolean follows(String... words) {
    return at > 0 && isAt(at - 1, words);
  }

  SqlError unexpected() {
    String near =
        atEnd()
            ? "at end of input"
            : "at or near \"%s\"".formatted(text.substring(tokens.start(at), tokens.end(at)));
    return new SqlError(SqlState.SYNTAX_ERROR, "syntax error " + near);
  }
}
