package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import java.util.function.Function;

/// Runs parts of a statement with another role's privileges.
public interface RoleSwitch {
  /// Runs a part of the statement with a role's privileges.
  <R> R runAs(String role, SessionContext context, Function<SessionContext, R> work);

  /// Runs a role's code with that role's privileges, and reverts the settings that the code
  /// changes.
  <R> R confinedTo(String role, SessionContext context, Function<SessionContext, R> work);

  /// Refuses, because the work must not run with the privileges of the caller instead.
  RoleSwitch NONE =
      new RoleSwitch() {
        @Override
        public <R> R runAs(String role, SessionContext context, Function<SessionContext, R> work) {
          throw SqlError.unsupported("running as another role outside of a session");
        }

        @Override
        public <R> R confinedTo(
            String role, SessionContext context, Function<SessionContext, R> work) {
          throw SqlError.unsupported("running as another role outside of a session");
        }
      };
}
