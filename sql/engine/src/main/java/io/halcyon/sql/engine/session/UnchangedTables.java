package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// Fails a cursor that has outlived its catalog, unless the tables that it reads as of its opening
/// are defined as they were. Owned by the session's thread.
final class UnchangedTables implements Runnable {
  private final PreparedStatement cursor;
  private final EngineTransaction transaction;
  private CatalogSnapshot checked;

  /// Returns null unless the statement's functions write while its rows are fetched.
  static @Nullable UnchangedTables ofWriter(
      PreparedStatement statement, EngineTransaction transaction) {
    return statement.bound() instanceof PreparedStatement.OfQuery(_, var modifyingCtes)
            && modifyingCtes.isEmpty()
            && !statement.onlyReads()
        ? new UnchangedTables(statement, transaction)
        : null;
  }

  private UnchangedTables(PreparedStatement cursor, EngineTransaction transaction) {
    this.cursor = cursor;
    this.transaction = transaction;
    this.checked = cursor.catalog();
  }

  @Override
  public void run() {
    CatalogSnapshot current = transaction.snapshot();
    if (current.equals(checked)) {
      return;
    }
    for (Descriptor object : cursor.catalog().all()) {
      if (object instanceof TableDescriptor table
          && !table.equals(current.find(table.id()))
          && isRead(table)) {
        throw new SqlError(
            SqlState.OBJECT_IN_USE,
            "table \"%s\" has been altered while a cursor that writes was open"
                .formatted(table.name()));
      }
    }
    checked = current;
  }

  private boolean isRead(TableDescriptor table) {
    return cursor.callsStableReaders()
        || cursor.catalog().partitions().withAncestors(table).stream()
            .anyMatch(each -> cursor.tables().contains(each.id()));
  }
}
