package io.halcyon.router.dispatch;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.tenant.Contention;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.txnwire.TenantTag;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Labels a router's requests with their tenants and weights, for the nodes' fair queues
/// (docs/internals/fair-queuing.md). Thread-safe; never blocks.
public final class TenantTraffic {
  private static final CatalogSnapshot EMPTY = new CatalogSnapshot(0, List.of());

  /// The tenants that have been active since the catalog last changed.
  private record Known(long version, Map<Tenant, WeightedTenant> tenants) {}

  private final Contention contention;
  private volatile Supplier<CatalogSnapshot> catalogs = () -> EMPTY;
  private volatile Known known = new Known(0, new ConcurrentHashMap<>());

  TenantTraffic(PhysicalClock clock) {
    this.contention = new Contention(clock);
  }

  /// Sets the source of the catalog. Until then all weights are equal.
  public void follow(Supplier<CatalogSnapshot> cached) {
    catalogs = cached;
  }

  /// Returns an encoded `Call` or `TxnCall` with its tenant added.
  public byte[] tag(byte[] request, Tenant tenant) {
    contention.onRequest(tenant);
    return TenantTag.append(request, weigh(tenant));
  }

  /// Returns whether several tenants send requests through this router at present.
  public boolean isShared() {
    return contention.isPresent();
  }

  /// Returns a tenant's weights in the newest catalog that the router has read.
  public WeightedTenant weigh(Tenant tenant) {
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
