package io.halcyon.sql.catalog;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;

/// The errors of transactions that lose to a concurrent schema change. Stateless.
public final class SchemaConflicts {
  private SchemaConflicts() {}

  /// Returns what a transaction fails with under which the schema was changed.
  public static SqlError changedMeanwhile() {
    return new SqlError(
        SqlState.SERIALIZATION_FAILURE,
        "could not serialize access due to a concurrent schema change");
  }

  /// As {@link #changedMeanwhile()}, of one table.
  public static SqlError changedMeanwhile(TableDescriptor table) {
    return changedMeanwhile(
        "Table \"%s\" was changed after this transaction had begun.".formatted(table.name()));
  }

  public static SqlError changedMeanwhile(String detail) {
    return changedMeanwhile()
        .withDetail(detail)
        .withHint("The transaction might succeed if retried.");
  }
}
