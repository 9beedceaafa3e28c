package io.halcyon.sql.engine.services;

import io.halcyon.sql.auth.privilege.BuiltInObject;
import io.halcyon.sql.auth.privilege.SessionPrivileges;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.UserPrivileges;
import io.halcyon.sql.function.Functions;

/// The privileges of the attached statement's user.
record DistributedPrivileges(AttachedStatement statement) implements UserPrivileges {
  @Override
  public boolean superuser() {
    return statement.privileges().isSuperuser();
  }

  @Override
  public boolean mayExecute(String builtIn) {
    return statement
        .privileges()
        .hasPrivilege(BuiltInObject.of(Functions.named(builtIn).getFirst()));
  }

  @Override
  public void requireSignal(int processId, String owner, SessionContext session) {
    statement.flushInserts();
    new SessionPrivileges(statement.view().snapshot(), session).requireSignal(processId, owner);
    statement.inputs().preventReplay("it has signalled a session");
  }
}
