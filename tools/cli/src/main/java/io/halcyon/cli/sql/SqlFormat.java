package io.halcyon.cli.sql;

/// How rows are printed.
public enum SqlFormat {
  /// Aligned columns, as psql prints them.
  TABLE,
  /// Exact: a line of names, then comma-separated values; NULL is empty, and an empty text is `""`.
  CSV,
  /// CSV for opening in a spreadsheet: a value that would be a formula is text.
  SPREADSHEET,
  /// One JSON object per line.
  JSON
}
