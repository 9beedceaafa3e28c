package io.halcyon.sql.catalog.store;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.SessionContext;

/// A transaction that reads and edits the catalog. Owned by the session's thread.
public interface CatalogTransaction {

  /// Returns the transaction's editable catalog. Call {@link #catalogChanged} after each edit.
  CatalogEdit edit();

  /// Rebuilds the table layouts after a catalog edit.
  void catalogChanged();

  /// Returns the allocator of object ids.
  ObjectIds ids();

  CatalogSnapshot snapshot();

  CatalogView view(SessionContext context);
}
