package io.halcyon.cli.migrate.database;

import java.util.Locale;

/// One of the two databases of a migration. The sides keep their names when the stream reverses.
public enum Side {
  SOURCE("PostgreSQL"),
  TARGET("Halcyon");

  private final String product;

  Side(String product) {
    this.product = product;
  }

  public String product() {
    return product;
  }

  /// Returns `source` or `target`, as in options and JSON.
  public String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  public Side other() {
    return this == SOURCE ? TARGET : SOURCE;
  }
}
