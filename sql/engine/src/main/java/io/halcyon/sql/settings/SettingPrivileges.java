package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.error.SqlError;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The settings that only a superuser may change, in a session or where they are stored. Stateless.
public final class SettingPrivileges {
  private SettingPrivileges() {}

  /// Checks a change for one session, role or function.
  ///
  /// @param value null for the default
  /// @throws SqlError 42501 if the user may not make this change, 55P02 if it would have no effect
  public static void require(String name, @Nullable String value, BooleanSupplier superuser) {
    if (value != null && isLimit(name)) {
      throw misplaced(name, "ALTER DATABASE or ALTER ROLE");
    }
    if (value != null && CronSettings.isName(name)) {
      throw misplaced(name, "ALTER DATABASE");
    }
    requireForAllRoles(name, value, superuser);
  }

  /// Returns whether a name is that of a limit which no session can set for itself.
  static boolean isLimit(String name) {
    Limit limit = Limit.named(name);
    return limit != null && limit != Limit.TEMPORARY_BYTES;
  }

  /// Like {@link #require}, for the settings that all roles of a database get.
  static void requireForAllRoles(String name, @Nullable String value, BooleanSupplier superuser) {
    PlpgsqlSettings.requirePrivilege(name, value, superuser);
    if (isOfSuperusers(name) && !superuser.getAsBoolean()) {
      throw denied(name);
    }
  }

  /// Returns whether only a superuser may set or reset a setting.
  static boolean isOfSuperusers(String name) {
    return AuditSettings.isName(name) || CronSettings.isName(name);
  }

  static SqlError misplaced(String name, String statements) {
    return new SqlError(
            SqlState.CANT_CHANGE_RUNTIME_PARAM,
            "parameter \"%s\" cannot be set here".formatted(name))
        .withHint("A superuser sets it with %s.".formatted(statements));
  }

  public static SqlError denied(String name) {
    return new SqlError(
        SqlState.INSUFFICIENT_PRIVILEGE,
        "permission denied to set parameter \"%s\"".formatted(name));
  }
}
