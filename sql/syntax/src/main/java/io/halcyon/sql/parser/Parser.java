package io.halcyon.sql.parser;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.Normalizer;
import io.halcyon.sql.lexer.SyntaxError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses SQL. This is the entry point of the package.
///
/// For any input, it returns syntax trees or throws `SyntaxError` and nothing else. Time is linear
/// in the length of the text, and stack usage is linear in the nesting depth, which is bounded.
/// Immutable and thread-safe.
public final class Parser {
  private final ParserConfig config;

  public Parser(ParserConfig config) {
    this.config = config;
  }

  /// Reads all statements of `sql`, which semicolons separate; empty ones are left out.
  public static List<Statement> parse(String sql) {
    return new Parser(ParserConfig.DEFAULT).script(sql).statements();
  }

  /// Reads all statements, with their source positions and any notices.
  ///
  /// @throws SyntaxError if any statement cannot be parsed
  public Script script(String sql) {
    return script(grammar(sql, false));
  }

  /// Reads a single statement that is stored in the catalog; see {@link Position#stored}.
  public static Statement stored(String sql) {
    return script(new Parser(ParserConfig.DEFAULT).grammar(sql, true)).statements().getFirst();
  }

  /// Reads statements that are stored in the catalog as one text.
  public static List<Statement> storedScript(String sql) {
    return script(new Parser(ParserConfig.DEFAULT).grammar(sql, true)).statements();
  }

  /// Reads a text that is one `GRANT`; null if it has another statement, which stays unread.
  static @Nullable Statement grant(String sql) {
    Grammar grammar = new Parser(ParserConfig.DEFAULT).grammar(sql, false);
    if (!grammar.cursor.at("grant")) {
      return null;
    }
    Statement grant = grammar.statements.statement();
    return grammar.cursor.atEnd() && !grammar.cursor.at(";") ? grant : null;
  }

  private static Script script(Grammar grammar) {
    Cursor cursor = grammar.cursor;
    List<Script.Part> parts = new ArrayList<>(1);
    while (true) {
      while (cursor.accept(";")) {
        // an empty statement
      }
      if (cursor.atEnd()) {
        break;
      }
      Position start = cursor.position();
      int first = cursor.index();
      Statement statement = grammar.statements.statement();
      if (!cursor.atEnd()) {
        throw cursor.unexpected();
      }
      int end = cursor.tokens().end(cursor.index() - 1);
      long fingerprint = Normalizer.fingerprint(cursor.tokens(), first, cursor.index());
      parts.add(new Script.Part(statement, start.offset(), end, fingerprint));
    }
    return new Script(List.copyOf(parts), cursor.tokens().notices());
  }

  /// Reads a single expression that is stored in the catalog; see {@link Position#stored}.
  ///
  /// @throws SyntaxError if `sql` is not one expression
  public Expression expression(String sql) {
    return expression(grammar(sql, true));
  }

  /// Reads a single expression that a statement supplied, and whose names are not yet resolved.
  ///
  /// @throws SyntaxError if `sql` is not one expression
  public Expression newExpression(String sql) {
    return expression(grammar(sql, false));
  }

  private static Expression expression(Grammar grammar) {
    Expression expression = grammar.expressions.parse();
    if (!grammar.cursor.atEnd() || grammar.cursor.at(";")) {
      throw grammar.cursor.unexpected();
    }
    return expression;
  }

  private Grammar grammar(String sql, boolean stored) {
    if (sql.length() > config.statementCharsMax()) {
      throw new SyntaxError(
          SqlState.STATEMENT_TOO_COMPLEX,
          "statement is longer than " + config.statementCharsMax() + " characters",
          0,
          "Split the statement, or load the data with COPY.");
    }
    if (!stored) {
      return new Grammar(Lexer.scan(sql), config, new Position(0));
    }
    String casts = IdName.laterCastsOf(sql);
    return new Grammar(
        Lexer.scanStored(sql.substring(0, sql.length() - casts.length())),
        config,
        new Position(0, true, IdName.in(casts).stream().map(IdName::id).toList()));
  }
}
