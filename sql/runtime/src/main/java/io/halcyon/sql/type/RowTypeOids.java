package io.halcyon.sql.type;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Derives the OIDs of a relation's row type and of its array type from the relation's id.
public final class RowTypeOids {
  /// The size of each OID range, and so the limit on relation ids. No other OIDs are near these
  /// ranges.
  public static final int RANGE = 1 << 28;

  public static final int ROWS_FROM = 5 * RANGE;
  public static final int ARRAYS_FROM = 7 * RANGE;

  /// The schema of temporary relations, which have no row types.
  public static final String TEMPORARY_SCHEMA = "pg_temp";

  private RowTypeOids() {}

  /// Returns the row type of a permanent table or view; null if it has none.
  public static @Nullable SqlType typeOf(
      long id, String schema, String name, List<TypeDetails.Field> fields) {
    return id >= RANGE || schema.equals(TEMPORARY_SCHEMA)
        ? null
        : Types.compositeOf(ROWS_FROM + (int) id, name, ARRAYS_FROM + (int) id, fields);
  }
}
