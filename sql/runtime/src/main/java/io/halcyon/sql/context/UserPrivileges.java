package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;

/// The privileges of a session's user that concern no object of the catalog.
public interface UserPrivileges {
  /// Returns whether the session's user is a superuser.
  boolean superuser();

  /// Returns whether the session's user may call a built-in function that `PUBLIC` may not.
  boolean mayExecute(String builtIn);

  /// Checks that the user may cancel or terminate a session of `owner`.
  void requireSignal(int processId, String owner, SessionContext session);

  /// Denies everything.
  UserPrivileges NONE =
      new UserPrivileges() {
        @Override
        public boolean superuser() {
          return false;
        }

        @Override
        public boolean mayExecute(String builtIn) {
          return false;
        }

        @Override
        public void requireSignal(int processId, String owner, SessionContext session) {
          throw SqlError.unsupported("a signal outside of a session");
        }
      };
}
