package io.halcyon.core.tenant;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;

/// The accounts of a router's tenants. An account exists while anything refers to it. Thread-safe.
public final class TenantAccounts {
  private final WeakValues<Integer, Totals> databases = new WeakValues<>(id -> new Totals());
  private final WeakValues<Integer, Totals> roles = new WeakValues<>(id -> new Totals());
  private final WeakValues<Tenant, TenantAccount> accounts =
      new WeakValues<>(tenant ->
          new TenantAccount(
              tenant, databases.get(tenant.database()), roles.get(tenant.role()), this));

  private volatile Quotas.Source source =
      new Quotas.Source() {
        @Override
        public long version() {
          return -1;
        }

        @Override
        public Quotas of(Tenant tenant) {
          return Quotas.NONE;
        }
      };

  private volatile ObjLongConsumer<Tenant> spillListener = (tenant, bytes) -> {};

  /// The bytes that all tenants of one database, or of one role, hold.
  record Totals(AtomicLong memory, AtomicLong spill) {
    Totals() {
      this(new AtomicLong(), new AtomicLong());
    }
  }

  /// Sets where the quotas come from. Until then there are none.
  public void readQuotasFrom(Quotas.Source quotas) {
    source = quotas;
  }

  /// Sets what is told of each write to a temporary file, on the writer's thread. It must not
  /// block.
  public void onSpill(ObjLongConsumer<Tenant> listener) {
    spillListener = listener;
  }

  public TenantAccount of(Tenant tenant) {
    return accounts.get(tenant);
  }

  /// Returns the accounts that are in use, and perhaps some that were until recently.
  public List<TenantAccount> all() {
    return accounts.values();
  }

  ObjLongConsumer<Tenant> spillListener() {
    return spillListener;
  }

  Quotas.Source source() {
    return source;
  }
}
