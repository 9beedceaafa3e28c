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

/// What statements that change the schema or roles need of their transaction. Owned by the
/// session's thread.
public interface DdlTransaction {
  StorageTransaction storage();

  /// Returns the catalog as it is changed here. After a change, call {@link #catalogChanged}.
  CatalogEdit edit();

  /// The catalog was changed: layouts are made anew. Temporary tables cost it no claims.
  void catalogChanged();

  /// Returns where the ids of new objects come from.
  ObjectIds ids();

  CatalogSnapshot snapshot();

  CatalogView view(SessionContext context);

  TableLayout layout(long id);

  StoredTables tables();

  Changes changes();

  /// Returns the session's temporary tables.
  Temporary temporary();

  /// Keeps account of a session's temporary tables.
  interface Temporary {
    /// Returns the number for the keys of another one.
    int nextNumber();

    /// Their definitions now take so many bytes as they would be stored.
    ///
    /// @throws SqlError 53200 if there is no room for them
    void defined(long bytes);

    /// Says what becomes of a table when a transaction commits.
    void atCommit(TableDescriptor table, OnCommit what);
  }
}
