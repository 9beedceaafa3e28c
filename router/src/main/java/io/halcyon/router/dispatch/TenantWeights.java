package io.halcyon.router.dispatch;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Limits;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The weights of tenants in the newest catalog that the router has read. Thread-safe; never
/// blocks.
public final class TenantWeights {
  private static final CatalogSnapshot EMPTY = new CatalogSnapshot(0, List.of());

  /// The tenants that have been active since the catalog last changed.
  private record Known(long version, Map<Tenant, WeightedTenant> tenants) {}

  private volatile Supplier<CatalogSnapshot> catalogs = () -> EMPTY;
  private volatile Known known = new Known(0, new ConcurrentHashMap<>());

  /// Sets the source of the catalog. Until then all weights are equal.
  public void follow(Supplier<CatalogSnapshot> cached) {
    catalogs = cached;
  }

  public WeightedTenant of(Tenant tenant) {
    CatalogSnapshot catalog = catalogs.get();
    Known current = known;
    if (current.version != catalog.version()) {
      current = new Known(catalog.version(), new ConcurrentHashMap<>());
      known = current;
    }
    WeightedTenant weighted = current.tenants.get(tenant);
    if (weighted == null) {
      weighted =
          new WeightedTenant(
              tenant,
              Limits.of(catalog.find(tenant.database())).weight(),
              Limits.of(catalog.find(tenant.role())).weight());
      current.tenants.put(tenant, weighted);
    }
    return weighted;
  }
}
