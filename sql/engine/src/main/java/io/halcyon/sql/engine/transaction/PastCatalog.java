package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.engine.catalog.CatalogCache;
import org.jspecify.annotations.Nullable;

/// Links the catalog of a transaction that reads the past to the current one, whose privileges and
/// policies apply too. The result is another object whenever either has changed, so prepared
/// statements are bound and checked again. Owned by the session's thread.
final class PastCatalog {
  private final CatalogCache catalogs;
  private CatalogSnapshot present;
  private @Nullable CatalogSnapshot past;
  private @Nullable CatalogSnapshot linked;

  /// Blocks, as {@link #refresh} does.
  PastCatalog(CatalogCache catalogs) {
    this.catalogs = catalogs;
    this.present = catalogs.current();
  }

  /// Reads the current catalog.
  void refresh() {
    CatalogSnapshot current = catalogs.current();
    if (current.version() != present.version()) {
      present = current;
      linked = null;
    }
  }

  CatalogSnapshot link(CatalogSnapshot catalog) {
    if (linked == null || !catalog.equals(past)) {
      past = catalog;
      linked = catalog.asPastOf(present);
    }
    return linked;
  }
}
