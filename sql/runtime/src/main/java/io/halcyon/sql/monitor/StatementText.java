package io.halcyon.sql.monitor;

import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.Normalizer;
import io.halcyon.sql.lexer.TokenList;
import io.halcyon.sql.parser.Script;

/// A statement's position in the client's query text, and its fingerprint.
public record StatementText(String source, int start, int end, long fingerprint) {
  public static StatementText of(String source, Script.Part part) {
    return new StatementText(source, part.start(), part.end(), part.fingerprint());
  }

  /// @param sql one statement, without a semicolon
  public static StatementText of(String sql) {
    TokenList tokens = Lexer.scan(sql);
    return new StatementText(
        sql, 0, sql.length(), Normalizer.fingerprint(tokens, 0, tokens.count() - 1));
  }

  public String normalized() {
    return Normalizer.text(source, start, end);
  }
}
