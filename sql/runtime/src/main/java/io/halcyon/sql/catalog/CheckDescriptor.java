package io.halcyon.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A `CHECK` constraint.
///
/// @param id its OID
/// @param condition as SQL
/// @param validated whether the rows that predate it are known to satisfy it
/// @param columns ids of the columns that it references; null if an older release created it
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
