package io.halcyon.bench.report;

import java.util.Locale;

/// How results are printed.
public enum OutputFormat {
  TABLE,
  JSON;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
