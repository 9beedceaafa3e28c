package io.halcyon.sql.ddl.edit;

import io.halcyon.sql.ast.TableStatement.OnCommit;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.table.scan.TableReader;
import io.halcyon.sql.table.scan.TransactionTables;
import org.jspecify.annotations.Nullable;

/// The transaction of a DDL statement, which also reaches the rows of tables. Owned by the
/// session's thread.
public interface DdlTransaction extends CatalogTransaction {
  StorageTransaction storage();

  Storages storages();

  TableLayout layout(long id);

  TableReader tables();

  TableModifier tableModifier();

  /// Keeps other transactions from taking or setting a sequence's values until this one ends, and
  /// waits for those that have done so. Check the user's privileges first.
  void lockSequenceExclusive(int id);

  /// Returns the session's temporary tables.
  Temporary temporary();

  /// Where the tables' rows are kept.
  interface Storages extends TransactionTables {
    /// Discards the rows and index entries of a table.
    void drop(TableDescriptor table);

    /// Discards the entries of an index.
    void drop(TableDescriptor table, IndexDescriptor index);
  }

  /// Tracks a session's temporary tables.
  interface Temporary {
    /// Allocates the storage id for a new temporary table.
    int nextNumber();

    /// Accounts for the total encoded size of the temporary tables' definitions.
    ///
    /// @throws SqlError 53200 if the definitions do not fit in memory
    void defined(long bytes);

    /// Returns the shared catalog version that they were last added to; null if there is none.
    @Nullable CatalogSnapshot overlaid();

    /// Sets a table's `ON COMMIT` action.
    void atCommit(TableDescriptor table, OnCommit what);
  }
}
