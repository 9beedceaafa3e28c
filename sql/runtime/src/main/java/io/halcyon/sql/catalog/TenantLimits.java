package io.halcyon.sql.catalog;

import io.halcyon.core.tenant.Tenant;
import org.jspecify.annotations.Nullable;

/// The limits on the work of a tenant's sessions. Those of its database and of its login role both
/// apply. A superuser's sessions have none, so that an administrator can always act.
public record TenantLimits(Limits database, Limits role) {
  public static final TenantLimits NONE = new TenantLimits(Limits.NONE, Limits.NONE);

  /// Parses the limits. Code that runs for each statement uses a {@link Cache}.
  public static TenantLimits of(CatalogSnapshot catalog, Tenant tenant) {
    if (!(catalog.find(tenant.role()) instanceof RoleDescriptor role)
        || role.is(RoleDescriptor.Attribute.SUPERUSER)) {
      return NONE;
    }
    DatabaseDescriptor database =
        catalog.find(tenant.database()) instanceof DatabaseDescriptor found ? found : null;
    return new TenantLimits(
        Limits.of(database), Limits.ofSessions(role, catalog.publicRole(), database));
  }

  /// Returns the limits with the lower value of one kind.
  public Limits tighter(Limit limit) {
    return role.get(limit) < database.get(limit) ? role : database;
  }

  /// One tenant's limits in the last catalog that was asked about. Thread-safe.
  public static final class Cache {
    private record Known(long version, TenantLimits limits) {}

    private final Tenant tenant;
    private volatile @Nullable Known known;

    public Cache(Tenant tenant) {
      this.tenant = tenant;
    }

    /// Costs one comparison while the version stays the same.
    ///
    /// @param catalog a committed version
    public TenantLimits in(CatalogSnapshot catalog) {
      Known last = known;
      if (last == null || last.version != catalog.version()) {
        last = new Known(catalog.version(), of(catalog, tenant));
        known = last;
      }
      return last.limits;
    }
  }
}
