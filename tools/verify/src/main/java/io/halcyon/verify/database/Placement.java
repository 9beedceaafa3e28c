package io.halcyon.verify.database;

import java.util.Locale;

/// Where the tables of the SQL workloads are stored.
public enum Placement {
  /// Some tables are colocated and the others spread, and transactions use both kinds.
  MIXED,
  SPREAD,
  COLOCATED;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
