package io.halcyon.router;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.core.tenant.TenantAccounts;
import io.halcyon.router.health.RecentStatus;
import io.halcyon.router.metrics.TenantMetrics;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.StoredBytes;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.monitor.Usage;
import io.halcyon.sql.monitor.UsageTable;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Connects the usage of tenants to the memory pools, the key-value interface and the metrics.
record UsageMonitor(DistributedSqlEngine engine, TenantMetrics metrics) {
  /// Measuring takes a request for each database, so scrapes cause a few requests a second at most.
  private static final Duration SIZES_LIFETIME_PER_DATABASE = Duration.ofMillis(300);

  static UsageMonitor start(RouterContext context, EngineComponent sql) {
    DistributedSqlEngine engine = sql.engine();
    UsageTable usage = engine.counters().usage();
    TenantAccounts accounts = engine.memory().accounts();
    usage.measureSpaceWith(() -> space(accounts));
    accounts.onSpill((tenant, bytes) -> usage.of(tenant).spilled(bytes));
    sql.access().countIn(usage);

    TenantMetrics metrics = context.metrics().tenants(sql.access().isOpen());
    var stored =
        new RecentStatus<>(
            () -> context.view().current().version() > 0,
            new StoredBytes(Map.of(), Map.of()),
            engine::storedBytes,
            sizes -> SIZES_LIFETIME_PER_DATABASE.multipliedBy(sizes.byDatabase().size()),
            context.clock());
    context.metrics().beforeScrape(() -> metrics.setStored(stored.get(), catalog(engine)));
    return new UsageMonitor(engine, metrics);
  }

  private static Map<Tenant, Usage.Space> space(TenantAccounts accounts) {
    Map<Tenant, Usage.Space> used = new HashMap<>();
    for (TenantAccount account : accounts.all()) {
      var space = new Usage.Space(account.memory().bytes(), account.spill().bytes());
      if (!space.equals(Usage.Space.NONE)) {
        used.put(account.tenant(), space);
      }
    }
    return used;
  }

  private static CatalogSnapshot catalog(DistributedSqlEngine engine) {
    return engine.cachedCatalog().whole();
  }

  /// Advances the rates and the metrics. Called every few seconds; never blocks.
  void sample() {
    metrics.add(engine.counters().usage().sample(), catalog(engine));
  }
}
