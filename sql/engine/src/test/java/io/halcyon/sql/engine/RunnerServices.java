package io.halcyon.sql.engine;

import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.ObjectAccess;
import io.halcyon.sql.context.PartialServices;
import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionIdentity;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.context.UserPrivileges;
import java.util.function.Function;

/// Stands in for the SQL session of an {@link EngineRunner}, whose engine supplies the privileges
/// and the cluster version. It cannot switch roles, so another role's work runs as the caller.
record RunnerServices(SessionIdentity identity, SessionSettings settings)
    implements PartialServices, RoleSwitch {
  static final RunnerServices ANONYMOUS =
      new RunnerServices(FixedIdentity.UNAUTHENTICATED, SessionSettings.NONE);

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
    return this;
  }

  @Override
  public <R> R runAs(String role, SessionContext context, Function<SessionContext, R> work) {
    return work.apply(context);
  }

  @Override
  public <R> R confinedTo(String role, SessionContext context, Function<SessionContext, R> work) {
    return work.apply(context);
  }
}
