package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;

/// Creates the serialization failures for conflicts with concurrent DDL. Stateless.
public final class SchemaConflicts {
  private SchemaConflicts() {}

  /// Returns the error for a transaction whose reads of a cached table are no longer current.
  public static SqlError cachedTableChanged(TableDescriptor table) {
    return new SqlError(
            SqlState.SERIALIZATION_FAILURE,
            "could not serialize access due to a concurrent write of a cached table")
        .from(SqlError.Origin.OUTDATED_SNAPSHOT)
        .withDetail(
            "Table \"%s\" was changed after this transaction had read it.".formatted(table.name()))
        .withHint("The transaction might succeed if retried.");
  }

  /// Returns the error for a transaction during which the schema changed.
  public static SqlError changedMeanwhile() {
    return new SqlError(
        SqlState.SERIALIZATION_FAILURE,
        "could not serialize access due to a concurrent schema change");
  }

  /// As {@link #changedMeanwhile()}, naming the changed table.
  public static SqlError changedMeanwhile(TableDescriptor table) {
    return changedMeanwhile(
        "Table \"%s\" was changed after this transaction had begun.".formatted(table.name()));
  }

  /// As {@link #changedMeanwhile()}, naming the role that has lost a privilege.
  public static SqlError revokedMeanwhile(RoleDescriptor role) {
    return changedMeanwhile(
        "Role \"%s\" lost a privilege after this transaction had begun.".formatted(role.name()));
  }

  public static SqlError changedMeanwhile(String detail) {
    return changedMeanwhile()
        .withDetail(detail)
        .withHint("The transaction might succeed if retried.");
  }
}
