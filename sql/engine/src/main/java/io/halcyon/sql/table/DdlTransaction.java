package io.halcyon.sql.table;

import io.halcyon.sql.ast.TableStatement.OnCommit;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.ObjectIds;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.StorageTransaction;

/// The view of a transaction that DDL and role statements use. Owned by the session's thread.
public interface DdlTransaction {
  StorageTransaction storage();

  /// Returns the transaction's editable catalog. Call {@link #catalogChanged} after each edit.
  CatalogEdit edit();

  /// Rebuilds the table layouts after a catalog edit. Also releases the transaction's shared
  /// metadata locks, unless only temporary objects have changed.
  void catalogChanged();

  /// Returns the allocator of object ids.
  ObjectIds ids();

  CatalogSnapshot snapshot();

  CatalogView view(SessionContext context);

  TableLayout layout(long id);

  TableReader tables();

  TableModifier tableModifier();

  /// Returns the session's temporary tables.
  Temporary temporary();

  /// Tracks a session's temporary tables.
  interface Temporary {
    /// Allocates the storage id for a new temporary table.
    int nextNumber();

    /// Accounts for the total encoded size of the temporary tables' definitions.
    ///
    /// @throws SqlError 53200 if the definitions do not fit in memory
    void defined(long bytes);

    /// Sets a table's `ON COMMIT` action.
    void atCommit(TableDescriptor table, OnCommit what);
  }
}
