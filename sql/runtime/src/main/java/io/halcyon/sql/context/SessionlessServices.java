package io.halcyon.sql.context;

/// The services of code that has neither a session nor a catalog, and therefore no privilege.
public record SessionlessServices(SessionIdentity identity, SessionSettings settings)
    implements PartialServices {
  @Override
  public UserPrivileges privileges() {
    return UserPrivileges.NONE;
  }

  @Override
  public ObjectAccess objectAccess() {
    return ObjectAccess.WITHOUT_LOOKUPS;
  }

  @Override
  public RoleSwitch roleSwitch() {
    return RoleSwitch.NONE;
  }
}
