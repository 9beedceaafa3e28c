package io.halcyon.sql.auth.privilege;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;

/// A user's privileges to inspect and signal other sessions, by PostgreSQL's rules. Immutable.
public final class SessionPrivileges {
  private final CatalogSnapshot catalog;
  private final SessionContext session;
  private final PrivilegeChecker user;

  public SessionPrivileges(CatalogSnapshot catalog, SessionContext session) {
    this.catalog = catalog;
    this.session = session;
    this.user = PrivilegeChecker.of(catalog, session);
  }

  /// Returns whether the user may see the activity and client address of a session of `owner`.
  public boolean maySee(String owner) {
    return user.hasPrivilegesOf(PredefinedRole.READ_ALL_STATS) || actsAs(owner);
  }

  /// Like {@link #maySee(String)}, by the id of a role, which may have been dropped.
  public boolean maySee(int owner) {
    return user.hasPrivilegesOf(PredefinedRole.READ_ALL_STATS)
        || (catalog.find(owner) instanceof RoleDescriptor role && user.hasPrivilegesOf(role));
  }

  private boolean actsAs(String owner) {
    RoleDescriptor role = catalog.role(owner);
    return role != null && user.hasPrivilegesOf(role);
  }

  /// @throws SqlError 42501 if the user may not cancel or terminate a session of `owner`
  public void requireSignal(int processId, String owner) {
    boolean superuserOnly =
        !user.isSuperuser()
            && PrivilegeChecker.of(catalog, owner, session.services().identity().authenticated())
                .isSuperuser();
    boolean allowed =
        !superuserOnly && (user.hasPrivilegesOf(PredefinedRole.SIGNAL_BACKEND) || actsAs(owner));
    session.services().identity().auditHook().onAccess("SIGNAL", "session " + processId, allowed);
    if (!allowed) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          superuserOnly
              ? "must be a superuser to signal a superuser's session"
              : "must be a member of the role whose session is signalled or of pg_signal_backend");
    }
  }
}
