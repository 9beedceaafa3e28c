package io.halcyon.core.tenant;

/// A tenant with the weights that decide its share of a {@link FairQueue}.
///
/// @param databaseWeight its database's, among all databases
/// @param roleWeight its role's, among the roles of that database
public record WeightedTenant(Tenant tenant, int databaseWeight, int roleWeight) {
  private static final int DEFAULT_WEIGHT = 100;
  private static final int WEIGHT_MAX = 0xFFFF;

  /// The cluster's own work, and that of routers that name no tenant.
  public static final WeightedTenant SYSTEM = of(Tenant.SYSTEM);

  public WeightedTenant {
    if (Math.min(databaseWeight, roleWeight) < 1
        || Math.max(databaseWeight, roleWeight) > WEIGHT_MAX) {
      throw new IllegalArgumentException(
          "weights must be from 1 to " + WEIGHT_MAX + ": " + databaseWeight + ", " + roleWeight);
    }
  }

  /// Returns a tenant with the default weights.
  public static WeightedTenant of(Tenant tenant) {
    return new WeightedTenant(tenant, DEFAULT_WEIGHT, DEFAULT_WEIGHT);
  }
}
