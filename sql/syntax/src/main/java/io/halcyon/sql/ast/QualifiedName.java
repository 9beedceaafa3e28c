package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;
import java.util.List;

/// A qualified name: `schema.table`, at most `catalog.schema.table`, or a path to a column.
public record QualifiedName(Position at, List<String> parts) {
  /// Returns the last part, which is the object's own name.
  public String last() {
    return parts.getLast();
  }
}
