package io.halcyon.sql.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;

/// `CREATE TYPE … AS (…)`.
record CompositeMaker(Schema schema) {
  /// As many as a table may have in PostgreSQL.
  private static final int ATTRIBUTES_MAX = 1_600;

  String create(QualifiedName name, ObjectStatement.CompositeType body) {
    SchemaDescriptor place = schema.view().schemaForNew(name.parts());
    new EnumMaker(schema).requireFree(place.id(), name.last());
    if (body.attributes().isEmpty()) {
      throw SqlError.unsupported("a composite type without attributes", name.at());
    }
    if (body.attributes().size() > ATTRIBUTES_MAX) {
      throw new SqlError(
          SqlState.TOO_MANY_COLUMNS,
          "tables can have at most %d columns".formatted(ATTRIBUTES_MAX));
    }
    List<CompositeDescriptor.Attribute> attributes = new ArrayList<>();
    for (TableRef.ColumnType each : body.attributes()) {
      if (Lists.any(attributes, known -> known.name().equals(each.name()))) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN,
            "column \"%s\" specified more than once".formatted(each.name()));
      }
      TypeBinder.Typed typed = new TypeBinder(schema.view()).bind(each.type());
      TableMaker.requireStorable(typed.type(), each.name(), each.at());
      if (typed.type().domain() != null) {
        throw SqlError.unsupported("a domain in a composite type", each.at());
      }
      attributes.add(
          new CompositeDescriptor.Attribute(each.name(), typed.type().oid(), typed.modifier()));
    }
    int id = schema.transaction().ids().take(CompositeDescriptor.IDS);
    schema
        .transaction()
        .edit()
        .put(new CompositeDescriptor(id, place.id(), name.last(), attributes, null));
    return "CREATE TYPE";
  }
}
