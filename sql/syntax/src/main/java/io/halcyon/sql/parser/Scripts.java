package io.halcyon.sql.parser;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.SyntaxError;
import io.halcyon.sql.lexer.TokenKind;
import io.halcyon.sql.lexer.TokenList;
import java.util.List;

/// Parses client SQL and converts syntax errors to SQL errors. Stateless.
public final class Scripts {
  private static final Parser PARSER = new Parser(ParserConfig.DEFAULT);

  private Scripts() {}

  /// Parses a text.
  ///
  /// @throws SqlError if it has a syntax error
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

  /// Positions an error at the statement's first parameter. Used for a statement that was given no
  /// parameter values.
  public static SqlError atFirstParameter(SqlError error, String sql, Script.Part part) {
    TokenList tokens = Lexer.scan(sql);
    for (int i = 0; i < tokens.count() && tokens.start(i) < part.end(); i++) {
      if (tokens.kind(i) == TokenKind.PARAMETER && tokens.start(i) >= part.start()) {
        return error.at(new Position(tokens.start(i)));
      }
    }
    return error;
  }

  /// Parses the name of a type, in any of its spellings.
  ///
  /// @throws SqlError if the text is not a type name
  public static TypeName typeName(String text) {
    List<Statement> statements = parse("SELECT NULL::" + text).statements();
    if (statements.size() == 1
        && statements.getFirst() instanceof Query query
        && query.body() instanceof Query.Select select
        && select.items().size() == 1
        && select.from().isEmpty()
        && select.items().getFirst().label() == null
        && select.items().getFirst().expression()
            instanceof Expression.Cast(_, Expression.Null _, var type)) {
      return type;
    }
    throw new SqlError(SqlState.SYNTAX_ERROR, "invalid type name \"%s\"".formatted(text));
  }
}
