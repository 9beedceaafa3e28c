package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the values of `regclass` and the other OID alias types for a stream of changes: with the
/// qualified names of the catalog at the stream's position, which need not be the session's.
public final class CatalogNames implements DeparsingServices {
  private final CatalogView view;
  private final SessionContext reader;

  private CatalogNames(CatalogSnapshot catalog, SessionContext reader) {
    this.view = new CatalogView(catalog, List.of(), SystemTables.byName());
    this.reader = reader;
  }

  /// Returns a context for text output, with the settings of a reader and the names of a catalog.
  public static SessionContext of(CatalogSnapshot catalog, SessionContext reader) {
    return reader.with(new CatalogNames(catalog, reader));
  }

  @Override
  public CatalogView lastCatalogView() {
    return view;
  }

  @Override
  public @Nullable String roleName(long oid, SessionContext session) {
    return AclColumns.roleName(oid, view.snapshot(), reader);
  }

  @Override
  public @Nullable String setting(String name) {
    return reader.services().setting(name);
  }
}
