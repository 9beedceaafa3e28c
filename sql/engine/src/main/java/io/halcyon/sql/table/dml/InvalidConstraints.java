package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import org.jspecify.annotations.Nullable;

/// Refuses the writes that a unique index or an exclusion constraint cannot check while it is
/// invalid (docs/internals/catalog-and-ddl.md#indexes-of-earlier-releases). Stateless.
final class InvalidConstraints {
  private InvalidConstraints() {}

  /// @param before the old rows; null for an insert
  /// @throws SqlError 55000 if a row takes a key that it did not have
  static void requireNoNewKey(
      TableModifier modifier, TableDescriptor table, @Nullable Batch before, Batch rows) {
    for (IndexDescriptor index : table.indexes()) {
      if (!index.isPublic()
          && (index.unique() || index.excludes())
          && !modifier.exclusions().newKeys(table, index, before, rows).isEmpty()) {
        throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "index \"%s\" of table \"%s\" cannot check new keys until it is rebuilt"
                    .formatted(index.name(), table.name()))
            .withDetail("An earlier release has computed its entries.")
            .withHint(
                "Retry when its job has ended. If SHOW JOBS shows a failure, see halcyon doctor.");
      }
    }
  }
}
