package io.halcyon.cli.migrate.database;

import java.util.List;

/// A row of a query's result, as text. NULL reads as empty text, false or 0. Columns count from 0.
public record Fields(List<String> values) {
  public String text(int column) {
    return values.get(column);
  }

  public boolean flag(int column) {
    return text(column).equals("t");
  }

  public long number(int column) {
    return text(column).isEmpty() ? 0 : Long.parseLong(text(column));
  }
}
