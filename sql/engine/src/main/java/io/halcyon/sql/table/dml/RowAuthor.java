package io.halcyon.sql.table.dml;

import io.halcyon.sql.storage.Commands;

/// Who has last written a key, as the running statement sees it.
public enum RowAuthor {
  /// An earlier statement, or another transaction.
  EARLIER,
  /// Some part of the statement itself.
  STATEMENT,
  /// A function or trigger that the statement has called.
  FUNCTION;

  static RowAuthor of(long writeCommand, long statementCommand) {
    if (writeCommand < statementCommand) {
      return EARLIER;
    }
    return Commands.depth(writeCommand) > Commands.depth(statementCommand) ? FUNCTION : STATEMENT;
  }
}
