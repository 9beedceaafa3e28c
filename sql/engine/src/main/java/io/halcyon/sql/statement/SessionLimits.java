package io.halcyon.sql.statement;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TenantLimits;
import java.util.function.Supplier;

/// Follows the limits of a session's tenant while the session is open. Owned by the session's
/// thread, except {@link #current}.
public final class SessionLimits {
  private final Supplier<CatalogSnapshot> newestCatalog;
  private TenantLimits.Cache cache = new TenantLimits.Cache(Tenant.SYSTEM);
  private Runnable listener = () -> {};

  /// @param newestCatalog supplies the newest catalog that this process has read, without blocking
  public SessionLimits(Supplier<CatalogSnapshot> newestCatalog) {
    this.newestCatalog = newestCatalog;
  }

  /// Called before the first statement.
  ///
  /// @param mayHaveChanged runs when a transaction has begun. A router learns of a new catalog only
  ///   then, which is after the start of the transaction's first statement
  public void follow(Tenant tenant, Runnable mayHaveChanged) {
    cache = new TenantLimits.Cache(tenant);
    listener = mayHaveChanged;
  }

  public TenantLimits current() {
    return cache.in(newestCatalog.get());
  }

  public void onTransactionBegun() {
    listener.run();
  }
}
