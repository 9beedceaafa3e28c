package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The settings that only a superuser may change, in a session or where they are stored. Stateless.
public final class SettingPrivileges {
  private SettingPrivileges() {}

  /// @param value null for the default
  /// @throws SqlError 42501 if the user may not make this change
  public static void require(String name, @Nullable String value, BooleanSupplier superuser) {
    PlpgsqlSettings.requirePrivilege(name, value, superuser);
    if (AuditSettings.isName(name) && !superuser.getAsBoolean()) {
      throw denied(name);
    }
  }

  public static SqlError denied(String name) {
    return new SqlError(
        SqlState.INSUFFICIENT_PRIVILEGE,
        "permission denied to set parameter \"%s\"".formatted(name));
  }
}
