package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// A tablespace: SQL's name for a placement group (docs/internals/tablespaces.md). Tables do not
/// reference it, because their storage ids contain the group.
///
/// @param reservation the reserved storage id under which the group was created
public record TablespaceDescriptor(
    int id,
    String name,
    int group,
    int reservation,
    PlacementOptions options,
    @Nullable String comment)
    implements Descriptor {
  /// The tablespace of group 0, which has no descriptor.
  public static final String DEFAULT_NAME = "pg_default";

  /// PostgreSQL's OID of `pg_default`.
  public static final int DEFAULT_ID = 1663;

  /// Returns the error for an unknown tablespace name.
  public static SqlError missing(String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "tablespace \"%s\" does not exist".formatted(name));
  }

  public TablespaceDescriptor with(PlacementOptions changed) {
    return new TablespaceDescriptor(id, name, group, reservation, changed, comment);
  }

  public TablespaceDescriptor commented(@Nullable String text) {
    return new TablespaceDescriptor(id, name, group, reservation, options, text);
  }
}
