package io.halcyon.sql.auth.privilege;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.Map;

/// The setting `role`, which names the role whose privileges replace those of the session user.
/// Stateless.
public final class SetRole {
  public static final String SETTING = "role";

  /// The setting by which a superuser replaces the session's user.
  public static final String AUTHORIZATION = "session_authorization";

  /// The value of `role` while the session user's own privileges apply.
  public static final String NONE = "none";

  private SetRole() {}

  /// Returns whether a setting decides whose privileges a session has.
  public static boolean isIdentity(String name) {
    return SETTING.equalsIgnoreCase(name) || AUTHORIZATION.equalsIgnoreCase(name);
  }

  /// Returns whether a setting and its value name a role to act as.
  public static boolean namesRole(String name, String value) {
    return AUTHORIZATION.equalsIgnoreCase(name)
        || (SETTING.equalsIgnoreCase(name) && !value.equals(NONE));
  }

  /// Requires that a session may assume the role in a setting for which {@link #namesRole} holds.
  public static void requireSetting(
      CatalogSnapshot catalog, SessionContext session, String name, String value) {
    if (AUTHORIZATION.equalsIgnoreCase(name)) {
      requireAuthorization(catalog, session, value);
    } else {
      require(catalog, session, value);
    }
  }

  private static void requireAuthorization(
      CatalogSnapshot catalog, SessionContext session, String name) {
    String login = SecurityContext.of(session).login();
    if (name.equals(login)) {
      return;
    }
    var _ = role(catalog, name);
    if (!PrivilegeChecker.ofName(catalog, session, login).isSuperuser()) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied to set session authorization \"%s\"".formatted(name));
    }
  }

  /// Requires that a session may act as a role. This is checked at `SET ROLE` and again at each
  /// statement, because the role may come from a stored setting, or the user may have lost the
  /// membership since.
  ///
  /// @throws SqlError 22023 if the role does not exist, 42501 if the session user is not a member
  public static void require(CatalogSnapshot catalog, SessionContext session, String name) {
    String user = SecurityContext.of(session).sessionUser();
    requireAuthorization(catalog, session, user);
    requireMember(catalog, user, PrivilegeChecker.ofName(catalog, session, user), name);
  }

  /// Requires that a user may act as the role that its connection request names, if any.
  ///
  /// @throws SqlError as {@link #require}
  public static void requireAtLogin(
      CatalogSnapshot catalog, String user, boolean authenticated, Map<String, String> requested) {
    requested.forEach((name, value) -> {
      if (SETTING.equalsIgnoreCase(name) && namesRole(name, value)) {
        requireMember(catalog, user, PrivilegeChecker.of(catalog, user, authenticated), value);
      }
    });
  }

  private static void requireMember(
      CatalogSnapshot catalog, String user, PrivilegeChecker privileges, String name) {
    if (name.equals(user)) {
      return;
    }
    RoleDescriptor role = role(catalog, name);
    if (!privileges.isMemberOf(role)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to set role \"%s\"".formatted(name));
    }
  }

  private static RoleDescriptor role(CatalogSnapshot catalog, String name) {
    RoleDescriptor role = catalog.role(name);
    if (role == null || role.id() == RoleDescriptor.PUBLIC.id()) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "role \"%s\" does not exist".formatted(name));
    }
    return role;
  }
}
