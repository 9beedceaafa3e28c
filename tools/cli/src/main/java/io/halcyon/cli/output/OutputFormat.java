package io.halcyon.cli.output;

/// How results are printed.
public enum OutputFormat {
  /// Human-readable aligned columns.
  TABLE,
  /// One JSON object per line.
  JSON
}
