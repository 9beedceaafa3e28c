package io.halcyon.sql.catalog;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The types of the rows of tables and views, and of arrays of these. Nothing of them is stored:
/// their OIDs follow from the relation's, their fields from its columns. Stateless.
public final class RowTypes {
  /// OIDs that nothing else is near to; each range has room for so many relations.
  private static final int RANGE = 1 << 28;

  private static final int ROWS_FROM = 5 * RANGE;
  private static final int ARRAYS_FROM = 7 * RANGE;

  private RowTypes() {}

  /// Returns the id of the relation that a type is of, or whose rows it is an array of; else 0.
  public static int relation(int oid) {
    int range = oid - oid % RANGE;
    return range == ROWS_FROM || range == ARRAYS_FROM ? oid % RANGE : 0;
  }

  /// Returns the type of an object's rows; null unless it is a lasting table or view.
  public static @Nullable SqlType of(@Nullable Descriptor object, CatalogSnapshot catalog) {
    if (!(object instanceof Relation relation)
        || object instanceof SequenceDescriptor
        || SchemaDescriptor.isTemporary(object)
        || object.id() >= RANGE) {
      return null;
    }
    List<TypeDetails.Field> fields =
        catalog.described(relation).columns().stream()
            .filter(column -> !column.hidden())
            .map(column ->
                new TypeDetails.Field(
                    column.name(), column.type().declaredAs(null), column.modifier()))
            .toList();
    return Types.compositeOf(
        ROWS_FROM + object.id(), object.name(), ARRAYS_FROM + object.id(), fields);
  }

  static @Nullable SqlType find(int oid, CatalogSnapshot catalog) {
    SqlType rows = of(catalog.find(relation(oid)), catalog);
    return rows == null || rows.oid() == oid ? rows : Types.arrayOf(rows);
  }
}
