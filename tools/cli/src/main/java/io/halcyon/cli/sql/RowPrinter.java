package io.halcyon.cli.sql;

import io.halcyon.client.SqlRow;
import java.io.IOException;

/// Prints the rows of one result, some at a time, so that memory stays bounded.
interface RowPrinter {
  /// Takes a row.
  void row(SqlRow row) throws IOException;

  /// All rows have been taken.
  void end();

  /// Returns whether it wants PostgreSQL's text of all values, rather than numbers and truth
  /// values.
  static boolean wantsText(SqlFormat format) {
    return format != SqlFormat.JSON;
  }
}
