package io.halcyon.sql.engine.services;

import io.halcyon.sql.auth.check.CastTrust;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.ObjectAccess;
import io.halcyon.sql.context.SessionContext;
import java.util.Objects;
import java.util.function.Supplier;

/// Checks the user of a statement's context against the grants and policies of a catalog.
///
/// @param current supplies the statement's catalog, verified to be up to date
public record CatalogObjectAccess(Supplier<CatalogView> current) implements ObjectAccess {
  @Override
  public void requireUsage(String name, SessionContext session) {
    CatalogSnapshot catalog = current.get().snapshot();
    SchemaDescriptor schema = catalog.schema(name);
    if (schema != null) {
      PrivilegeChecker.ofName(catalog, session, session.user())
          .require(Privilege.USAGE, schema.id());
    }
  }

  @Override
  public boolean appliesCast(int cast, SessionContext session) {
    CastTrust.require(
        cast, Objects.requireNonNull(session.services().lastCatalogView()).snapshot(), session);
    return true;
  }

  @Override
  public boolean isRowSecurityActive(long table, SessionContext session) {
    CatalogSnapshot catalog = current.get().snapshot();
    return catalog.find((int) table) instanceof TableDescriptor found
        && PrivilegeChecker.of(catalog, session).isSubjectToPoliciesOf(found);
  }
}
