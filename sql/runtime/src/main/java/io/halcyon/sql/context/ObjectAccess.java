package io.halcyon.sql.context;

/// The checks of objects that are named by a value or chosen at run time.
public interface ObjectAccess {
  /// Checks that the user may qualify a name with a schema, if that schema exists.
  ///
  /// @throws SqlError 42501 if the session's user lacks `USAGE` on it
  void requireUsage(String schema, SessionContext session);

  /// Returns whether a user-defined cast that was chosen at run time applies. None does where
  /// user-defined functions cannot run, as in change feeds.
  ///
  /// @throws SqlError 42501 if the running function must not use it
  boolean appliesCast(int cast, SessionContext session);

  /// Returns whether row-level security applies to a table for the session's user.
  boolean isRowSecurityActive(long table, SessionContext session);

  /// For services that look up no object and call no user-defined function. They resolve no
  /// relation, so there is no schema or table to protect, and no user-defined cast applies.
  ObjectAccess WITHOUT_LOOKUPS =
      new ObjectAccess() {
        @Override
        public void requireUsage(String schema, SessionContext session) {}

        @Override
        public boolean appliesCast(int cast, SessionContext session) {
          return false;
        }

        @Override
        public boolean isRowSecurityActive(long table, SessionContext session) {
          return false;
        }
      };
}
