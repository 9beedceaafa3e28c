package io.halcyon.sql.context;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Resolves the names under which a session acts. The login's name stands for the role that logged
/// in, and never for a later role of that name. Stateless.
public final class SessionRoles {
  private SessionRoles() {}

  /// Returns whether the user is a superuser while its name has no role.
  public static boolean isTrustedName(SessionContext session) {
    SessionIdentity identity = session.services().identity();
    return !identity.authenticated() && identity.loginRole() == 0;
  }

  /// Returns the id of the login's role if `name` is the login's; otherwise 0.
  public static int boundId(SessionContext session, String name) {
    int role = session.services().identity().loginRole();
    return role != 0 && name.equals(SecurityContext.of(session).login()) ? role : 0;
  }

  /// Returns the role that a name stands for; null if there is none.
  public static @Nullable RoleDescriptor find(
      CatalogSnapshot catalog, SessionContext session, String name) {
    RoleDescriptor role = catalog.role(name);
    int bound = boundId(session, name);
    return role == null || bound == 0 || role.id() == bound ? role : null;
  }

  /// Returns `current_user`.
  public static String currentUser(SessionContext session) {
    return existing(session, session.current().user());
  }

  /// Returns `session_user`.
  public static String sessionUser(SessionContext session) {
    return existing(session, session.current().sessionUser());
  }

  /// A dropped role has no name, as in PostgreSQL. Policies would take it for its successor's.
  private static String existing(SessionContext session, String name) {
    int bound = boundId(session, name);
    CatalogView view = bound == 0 ? null : session.services().lastCatalogView();
    if (view != null
        && Objects.requireNonNullElse(view.snapshot().present(), view.snapshot()).find(bound)
            == null) {
      throw new SqlError(SqlState.UNDEFINED_OBJECT, "invalid role OID: " + bound)
          .withDetail("The role with which this session logged in has been dropped.");
    }
    return name;
  }
}
