package io.halcyon.core.tenant;

/// The database and login role to which work is charged. `SET ROLE` and `SECURITY DEFINER` do not
/// change it.
///
/// @param database the database's id; 0 for key-value calls, which have none
/// @param role the login role's id; 0 if the caller has none
public record Tenant(int database, int role) {
  /// The cluster's own work.
  public static final Tenant SYSTEM = new Tenant(-1, -1);

  /// A key-value caller without a known role.
  public static final Tenant KEY_VALUE = new Tenant(0, 0);
}
