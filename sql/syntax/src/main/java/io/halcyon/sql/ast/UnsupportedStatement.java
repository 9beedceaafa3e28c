package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;

/// A statement of PostgreSQL's grammar for objects that Halcyon does not support.
///
/// The parser checks its syntax but retains only the text, because execution fails with 0A000
/// (feature not supported) and the command's name.
///
/// @param command for instance `CREATE OPERATOR CLASS`
/// @param text the tokens of the statement, one space apart
public record UnsupportedStatement(Position at, String command, String text) implements Statement {
  /// Returns the message that goes with 0A000.
  public String errorMessage() {
    return command + " is not supported";
  }
}
