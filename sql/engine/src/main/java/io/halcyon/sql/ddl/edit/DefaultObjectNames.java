package io.halcyon.sql.ddl.edit;

import io.halcyon.sql.catalog.CatalogSnapshot;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;

/// Generates default object names, the same as PostgreSQL's. Stateless.
public final class DefaultObjectNames {
  private static final int BYTES_MAX = 63;

  private DefaultObjectNames() {}

  /// Returns a name that is neither in `taken` nor used by a relation or index of the schema.
  public static String relation(
      CatalogSnapshot snapshot,
      int schema,
      Collection<String> taken,
      String table,
      List<String> columns,
      String label) {
    String wanted = compose(table, String.join("_", columns), label);
    String name = wanted;
    for (int i = 1; snapshot.isNameTaken(schema, name) || taken.contains(name); i++) {
      name = compose(table, String.join("_", columns), label + i);
    }
    return name;
  }

  /// Returns a constraint name that is not in `taken`.
  public static String constraint(
      Collection<String> taken, String table, List<String> columns, String label) {
    String name = compose(table, String.join("_", columns), label);
    for (int i = 1; taken.contains(name); i++) {
      name = compose(table, String.join("_", columns), label + i);
    }
    return name;
  }

  private static String compose(String table, String columns, String label) {
    String first = table;
    String second = columns;
    while (length(first) + length(second) + length(label) + 2 > BYTES_MAX) {
      if (first.length() > second.length()) {
        first = first.substring(0, first.length() - 1);
      } else {
        second = second.substring(0, second.length() - 1);
      }
    }
    return second.isEmpty() ? first + "_" + label : first + "_" + second + "_" + label;
  }

  private static int length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
