package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.List;

/// Resolves `table.column%TYPE`. Stateless.
final class ColumnTypes {
  private ColumnTypes() {}

  /// Returns the type of a relation's column or a composite type's field, without its modifier.
  static SqlType of(TypeName name, Catalog catalog) {
    List<String> parts = name.name().parts();
    List<String> owner = parts.subList(0, parts.size() - 1);
    for (OutputColumn column : columns(owner, name.at(), catalog)) {
      if (column.name().equals(parts.getLast())) {
        return column.type();
      }
    }
    throw new SqlError(
        SqlState.UNDEFINED_COLUMN,
        "column \"%s\" of relation \"%s\" does not exist"
            .formatted(parts.getLast(), owner.getLast()));
  }

  private static List<OutputColumn> columns(List<String> name, Position at, Catalog catalog) {
    RelationDescriptor relation = catalog.relation(name);
    if (relation != null) {
      catalog.references().relation(relation, at);
      return relation.outputs();
    }
    SqlType type = catalog.type(name);
    if (type != null && type.isComposite() && type.domain() == null) {
      catalog.references().type(type, at);
      return OutputColumn.fieldsOf(type);
    }
    throw name.size() == 2 && !catalog.hasSchema(name.getFirst())
        ? new SqlError(
            SqlState.INVALID_SCHEMA_NAME, "schema \"%s\" does not exist".formatted(name.getFirst()))
        : new SqlError(
            SqlState.UNDEFINED_TABLE,
            "relation \"%s\" does not exist".formatted(String.join(".", name)));
  }
}
