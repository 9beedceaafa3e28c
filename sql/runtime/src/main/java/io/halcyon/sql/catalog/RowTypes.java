package io.halcyon.sql.catalog;

import static io.halcyon.sql.type.RowTypeOids.ARRAYS_FROM;
import static io.halcyon.sql.type.RowTypeOids.RANGE;
import static io.halcyon.sql.type.RowTypeOids.ROWS_FROM;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The row types of tables and views, and their array types. They are not stored: their OIDs derive
/// from the relation's id, and their fields from its columns. Stateless.
public final class RowTypes {
  private RowTypes() {}

  /// Returns the relation id for the OID of a row type or of its array type; otherwise 0.
  public static int relation(int oid) {
    int range = oid - oid % RANGE;
    return range == ROWS_FROM || range == ARRAYS_FROM ? oid % RANGE : 0;
  }

  /// Returns the OID of an object's row type; 0 unless it is a permanent table or view.
  public static int oid(@Nullable Descriptor object) {
    return (object instanceof TableDescriptor || object instanceof ViewDescriptor)
            && !SchemaDescriptor.isTemporary(object)
            && object.id() < RANGE
        ? ROWS_FROM + object.id()
        : 0;
  }

  /// Returns an object's row type; null if it has none.
  public static @Nullable SqlType of(@Nullable Descriptor object, CatalogSnapshot catalog) {
    return resolve(object, catalog::type);
  }

  /// @param types resolves the OIDs of a view's columns
  static @Nullable SqlType resolve(@Nullable Descriptor object, IntFunction<SqlType> types) {
    if (object == null || oid(object) == 0) {
      return null;
    }
    List<TypeDetails.Field> fields = new ArrayList<>();
    if (object instanceof TableDescriptor table) {
      Lists.filter(table.columns(), column -> !column.hidden())
          .forEach(column ->
              fields.add(
                  new TypeDetails.Field(
                      column.name(), column.sqlType(), column.modifier(), column.id())));
    }
    if (object instanceof ViewDescriptor view) {
      for (int i = 0; i < view.columns().size(); i++) {
        fields.add(
            new TypeDetails.Field(
                view.columns().get(i),
                types.apply(view.types().get(i)).collated(view.collations().get(i)),
                view.modifiers().get(i),
                i + 1));
      }
    }
    return withoutFields(object).withFields(fields);
  }

  /// Returns an object's row type without fields, for callers that supply them; `record` if it has
  /// none.
  public static SqlType withoutFields(@Nullable Descriptor object) {
    return object == null || oid(object) == 0
        ? Types.RECORD
        : Types.compositeOf(oid(object), object.name(), ARRAYS_FROM + object.id(), List.of());
  }

  static @Nullable SqlType find(int oid, CatalogSnapshot catalog) {
    SqlType rows = of(catalog.find(relation(oid)), catalog);
    return rows == null || rows.oid() == oid ? rows : Types.arrayOf(rows);
  }
}
