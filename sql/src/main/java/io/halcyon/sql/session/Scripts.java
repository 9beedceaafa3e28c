package io.halcyon.sql.session;

import io.halcyon.sql.ast.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.SyntaxError;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.parser.Script;

/// The parser as clients meet it: its errors are those of SQL. Stateless.
public final class Scripts {
  private static final Parser PARSER = new Parser(ParserConfig.DEFAULT);

  private Scripts() {}

  /// Parses a text.
  ///
  /// @throws SqlError if it is not grammatical
  public static Script parse(String sql) {
    try {
      return PARSER.script(sql);
    } catch (SyntaxError e) {
      int offset = e.position() == 0 ? 0 : sql.offsetByCodePoints(0, e.position() - 1);
      SqlError error =
          new SqlError(e.sqlState(), String.valueOf(e.getMessage()), new Position(offset));
      throw e.hint() == null ? error : error.withHint(e.hint());
    }
  }
}
