package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.SettingText;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.settings.SystemSettingRules;
import java.util.Locale;

/// Runs `ALTER SYSTEM`. Stateless.
final class AlterSystem {
  private AlterSystem() {}

  static void run(
      SessionStatement.AlterSystem statement,
      Settings settings,
      SessionExecutor executor,
      boolean inTransaction) {
    if (inTransaction) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION, "ALTER SYSTEM cannot run inside a transaction block");
    }

    String name = statement.name() == null ? null : statement.name().toLowerCase(Locale.ROOT);
    String value = null;
    if (!executor.lookUp(context -> context.services().privileges().superuser())) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "must be a superuser to run ALTER SYSTEM");
    }
    if (name != null && statement.values().isEmpty()) {
      SystemSettingRules.requireAlterable(name);
    } else if (name != null) {
      value = SystemSettingRules.checked(name, SettingText.of(name, statement.values()));
    }
    settings.system().alter(name, value);
    settings.refresh();
  }
}
