package io.halcyon.sql.catalog;

import io.halcyon.core.tenant.Tenant;

/// Resolves users to tenants.
public final class Tenants {
  private Tenants() {}

  /// Returns the tenant of a user in a database. Trusted names that have no role share one.
  public static Tenant of(CatalogSnapshot catalog, int database, String user) {
    RoleDescriptor role = catalog.role(user);
    return new Tenant(database, role == null ? 0 : role.id());
  }
}
