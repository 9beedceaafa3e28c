package io.halcyon.sql.role;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.session.Acting;
import io.halcyon.sql.session.SessionContext;

/// The setting `role`: whose rights a session has in the place of its user's. Stateless.
public final class SetRole {
  public static final String SETTING = "role";

  /// Its value while the session has its user's own.
  public static final String NONE = "none";

  private SetRole() {}

  /// Returns whether a setting and its value name a role to act as.
  public static boolean names(String name, String value) {
    return SETTING.equalsIgnoreCase(name) && !value.equals(NONE);
  }

  /// Requires that a session may act as a role. That is asked when it says so, and at each
  /// statement: it may have said so when it connected, or have lost the right since.
  ///
  /// @throws SqlError 22023 if there is no such role, 42501 if its user is no member
  public static void require(CatalogSnapshot catalog, SessionContext session, String name) {
    String user = Acting.of(session).sessionUser();
    RoleDescriptor role = catalog.role(name);
    if (name.equals(user)) {
      return;
    }
    if (role == null || role.id() == RoleDescriptor.PUBLIC.id()) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "role \"%s\" does not exist".formatted(name));
    }
    if (!Authority.of(catalog, user, session.services().authenticated()).isMemberOf(role)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to set role \"%s\"".formatted(name));
    }
  }
}
