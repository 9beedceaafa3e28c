package io.halcyon.bench.scaleout;

import java.util.Locale;

/// A value of `default_table_placement`. The tables of each are in a schema of the same name.
enum TablePlacement {
  COLOCATED,
  SPREAD;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
