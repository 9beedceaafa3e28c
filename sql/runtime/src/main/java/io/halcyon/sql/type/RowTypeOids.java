package io.halcyon.sql.type;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// How the OIDs of a relation's row type and of its array type follow from the relation's id.
public final class RowTypeOids {
  /// OIDs that nothing else is near to; each range has room for so many relations.
  public static final int RANGE = 1 << 28;

  public static final int ROWS_FROM = 5 * RANGE;
  public static final int ARRAYS_FROM = 7 * RANGE;

  /// The schema of temporary relations, which have no row types.
  public static final String TEMPORARY_SCHEMA = "pg_temp";

  private RowTypeOids() {}

  /// Returns the type of the rows of a lasting table or view; null if it has none.
  public static @Nullable SqlType typeOf(
      long id, String schema, String name, List<TypeDetails.Field> fields) {
    return id >= RANGE || schema.equals(TEMPORARY_SCHEMA)
        ? null
        : Types.compositeOf(ROWS_FROM + (int) id, name, ARRAYS_FROM + (int) id, fields);
  }
}
