package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.DisplayNames;
import io.halcyon.sql.context.ObjectAccess;
import io.halcyon.sql.context.PartialServices;
import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionIdentity;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.context.UserPrivileges;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.settings.ReadOnlySettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the values of `regclass` and the other OID alias types for a stream of changes: with the
/// qualified names of the catalog at the stream's position, which need not be the session's.
public final class CatalogNames implements PartialServices, ReadOnlySettings {
  private final CatalogView view;
  private final SessionServices reader;
  private final DisplayNames names;

  private CatalogNames(CatalogSnapshot catalog, SessionServices reader) {
    this.view = new CatalogView(catalog, List.of(), SystemTables.byName());
    this.reader = reader;
    this.names = new DeparsedNames(this::lastCatalogView);
  }

  /// Returns a context for text output, with the settings of a reader and the names of a catalog.
  public static SessionContext of(CatalogSnapshot catalog, SessionContext reader) {
    return reader.with(new CatalogNames(catalog, reader.services()));
  }

  @Override
  public SessionIdentity identity() {
    return reader.identity();
  }

  @Override
  public UserPrivileges privileges() {
    return UserPrivileges.NONE;
  }

  @Override
  public ObjectAccess objectAccess() {
    return ObjectAccess.WITHOUT_LOOKUPS;
  }

  @Override
  public RoleSwitch roleSwitch() {
    return RoleSwitch.NONE;
  }

  @Override
  public SessionSettings settings() {
    return this;
  }

  @Override
  public DisplayNames displayNames() {
    return names;
  }

  @Override
  public CatalogView lastCatalogView() {
    return view;
  }

  @Override
  public @Nullable String find(String name) {
    return reader.settings().find(name);
  }
}
