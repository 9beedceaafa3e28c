package io.halcyon.cli.transfer;

import java.util.Locale;
import java.util.Optional;

/// The file formats that can be imported.
public enum FileFormat {
  /// JSON objects: one a line, or an array of them.
  JSONL,
  /// RFC 4180 with a header, separated by commas or another delimiter.
  CSV;

  /// Infers the format from a file name's extension; empty if the extension is unknown.
  public static Optional<FileFormat> of(String fileName) {
    return switch (fileName.substring(fileName.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
      case "csv", "tsv" -> Optional.of(CSV);
      case "json", "jsonl", "ndjson" -> Optional.of(JSONL);
      default -> Optional.empty();
    };
  }
}
