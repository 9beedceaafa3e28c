package io.halcyon.core.tenant;

/// What one tenant holds in all pools of a router, and its quotas. Thread-safe and lock-free.
///
/// The peaks of its meters last as long as something refers to the account.
public final class TenantAccount {
  private final Tenant tenant;
  private final TenantAccounts accounts;
  // The registry refers to these weakly.
  private final TenantAccounts.Totals database;
  private final TenantAccounts.Totals role;
  private final TenantMeter memory;
  private final TenantMeter spill;
  private volatile Cached cached = new Cached(Long.MIN_VALUE, Quotas.NONE);

  private record Cached(long version, Quotas quotas) {}

  TenantAccount(
      Tenant tenant,
      TenantAccounts.Totals database,
      TenantAccounts.Totals role,
      TenantAccounts accounts) {
    this.tenant = tenant;
    this.accounts = accounts;
    this.database = database;
    this.role = role;
    this.memory = new TenantMeter(this, false);
    this.spill = new TenantMeter(this, true);
  }

  /// Returns an account without quotas that no registry lists, for a caller that has none.
  public static TenantAccount unlisted(Tenant tenant) {
    return new TenantAccounts().of(tenant);
  }

  public Tenant tenant() {
    return tenant;
  }

  /// Returns the meter of the heap that its sessions hold.
  public TenantMeter memory() {
    return memory;
  }

  /// Returns the meter of its temporary files.
  public TenantMeter spill() {
    return spill;
  }

  /// Returns its current quotas.
  public Quotas quotas() {
    Quotas.Source source = accounts.source();
    long version = source.version();
    Cached known = cached;
    if (known.version() != version) {
      known =
          new Cached(
              version, tenant.equals(Tenant.SYSTEM) ? Quotas.ADMINISTRATOR : source.of(tenant));
      cached = known;
    }
    return known.quotas();
  }

  void onSpill(long bytes) {
    accounts.spillListener().accept(tenant, bytes);
  }

  TenantAccounts.Totals database() {
    return database;
  }

  TenantAccounts.Totals role() {
    return role;
  }
}
