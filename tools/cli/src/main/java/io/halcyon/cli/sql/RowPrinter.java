package io.halcyon.cli.sql;

import io.halcyon.client.SqlRow;
import java.io.IOException;

/// Prints the rows of one result incrementally, so that memory stays bounded.
interface RowPrinter {
  /// Prints or buffers a row.
  void row(SqlRow row) throws IOException;

  /// Finishes the output after the last row.
  void end();

  /// Returns whether a format needs all values in PostgreSQL's text format, rather than as typed
  /// numbers and booleans.
  static boolean wantsText(SqlFormat format) {
    return format != SqlFormat.JSON;
  }
}
