package io.halcyon.cli.sql;

import io.halcyon.cli.sql.SqlLexer.Token;

/// Finds the semicolon that ends a statement: the first one outside parentheses and outside the
/// `BEGIN ATOMIC … END` of a routine. Not thread-safe.
final class StatementBoundary {
  private boolean first = true;
  private boolean creates;
  private boolean routine;
  private boolean afterBegin;
  private int parentheses;
  private boolean inBody;

  /// An `END` closes the body only where a statement could begin; elsewhere it is that of a `CASE`.
  private boolean betweenBodyStatements;

  /// Takes the next token that is not blank, and returns whether it ends the statement.
  boolean endsAt(Token token) {
    creates |= first && token.is("create");
    first = false;
    if (token.is("(")) {
      parentheses++;
    } else if (token.is(")")) {
      parentheses = Math.max(0, parentheses - 1);
    }
    if (parentheses > 0) {
      betweenBodyStatements = false;
      return false;
    }
    routine |= creates && (token.is("function") || token.is("procedure"));
    boolean opens = routine && afterBegin && token.is("atomic");
    afterBegin = token.is("begin");
    inBody = opens || (inBody && !(betweenBodyStatements && token.is("end")));
    betweenBodyStatements = opens || token.is(";");
    return token.is(";") && !inBody;
  }
}
