package io.halcyon.core.tenant;

/// What the catalog says about a tenant's use of a router's pools.
///
/// @param administrator whether its role is a superuser
public record Quotas(
    boolean administrator,
    Quota databaseMemory,
    Quota roleMemory,
    Quota databaseSpill,
    Quota roleSpill) {
  /// Those of a plain role without limits.
  public static final Quotas NONE =
      new Quotas(false, Quota.NONE, Quota.NONE, Quota.NONE, Quota.NONE);

  /// Those of a superuser without limits.
  public static final Quotas ADMINISTRATOR =
      new Quotas(true, Quota.NONE, Quota.NONE, Quota.NONE, Quota.NONE);

  /// Looks up tenants' quotas. Thread-safe; never blocks.
  public interface Source {
    /// Returns a number that changes whenever a quota may have. Called for each reservation.
    long version();

    Quotas of(Tenant tenant);
  }
}
