package io.halcyon.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A `CHECK` constraint.
///
/// @param id its OID
/// @param condition as SQL
/// @param validated whether the rows that were there before it are known to meet it
/// @param columns ids of the columns that it looks at; null if an older version has made it
public record CheckDescriptor(
    int id, String name, String condition, boolean validated, @Nullable List<Integer> columns) {
  public CheckDescriptor named(String newName) {
    return new CheckDescriptor(id, newName, condition, validated, columns);
  }

  public CheckDescriptor respelled(String text) {
    return new CheckDescriptor(id, name, text, validated, columns);
  }

  public CheckDescriptor valid() {
    return new CheckDescriptor(id, name, condition, true, columns);
  }
}
