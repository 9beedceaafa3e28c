package io.halcyon.sql.engine.catalog;

import io.halcyon.core.tenant.Quota;
import io.halcyon.core.tenant.Quotas;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.TenantLimits;

/// Reads the limits on tenants' memory and temporary files from the newest catalog that this
/// process has read.
public record CatalogQuotas(CatalogCache catalogs) implements Quotas.Source {
  @Override
  public long version() {
    return catalogs.cached().version();
  }

  @Override
  public Quotas of(Tenant tenant) {
    CatalogSnapshot catalog = catalogs.cached();
    TenantLimits limits = TenantLimits.of(catalog, tenant);
    return new Quotas(
        catalog.find(tenant.role()) instanceof RoleDescriptor role
            && role.is(RoleDescriptor.Attribute.SUPERUSER),
        quota(limits.database(), Limit.MEMORY),
        quota(limits.role(), Limit.MEMORY),
        quota(limits.database(), Limit.TEMPORARY_BYTES),
        quota(limits.role(), Limit.TEMPORARY_BYTES));
  }

  private static Quota quota(Limits limits, Limit limit) {
    return limits.has(limit) ? new Quota(limits.get(limit), limits.describe(limit)) : Quota.NONE;
  }
}
