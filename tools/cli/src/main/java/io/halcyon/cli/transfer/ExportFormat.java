package io.halcyon.cli.transfer;

import java.util.Locale;

/// The file formats of an export.
public enum ExportFormat {
  /// One JSON object a line.
  JSONL,
  /// RFC 4180, with a header line; exact.
  CSV,
  /// CSV in which formulas are text; not for importing again.
  SPREADSHEET;

  /// Infers the format from a file name: CSV for `.csv`, otherwise JSONL.
  public static ExportFormat of(String fileName) {
    return fileName.toLowerCase(Locale.ROOT).endsWith(".csv") ? CSV : JSONL;
  }
}
