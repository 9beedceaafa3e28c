package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.ReplicationRole;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.error.SqlError;
import java.util.Objects;
import java.util.Set;

/// Defines the settings that `ALTER SYSTEM` may change, and validates their values. Names are in
/// lower case. Stateless.
public final class SystemSettingRules {
  /// The slow-statement threshold, in milliseconds.
  public static final String SLOW_STATEMENT = "log_min_duration_statement";

  /// A cluster-wide default for these would change the identity of sessions, or silently break
  /// clients and constraints.
  private static final Set<String> OF_ONE_SESSION =
      Set.of("role", "session_authorization", "client_encoding", ReplicationRole.SETTING);

  private SystemSettingRules() {}

  /// Returns whether a setting applies to routers rather than to sessions.
  public static boolean isOfRouter(String name) {
    return name.equalsIgnoreCase(SLOW_STATEMENT);
  }

  static boolean isSessionDefault(String name) {
    return SettingValues.defaults().containsKey(name)
        && !SettingValues.isFixed(name)
        && !TransactionModes.isProperty(name)
        && !OF_ONE_SESSION.contains(name);
  }

  /// Validates a value and returns its stored form.
  ///
  /// @throws SqlError 22023 if it is invalid; otherwise as {@link #requireAlterable}
  public static String checked(String name, String text) {
    requireAlterable(name);
    if (SettingValues.namesUserConfiguration(name, text)) {
      // User-defined configurations belong to one database.
      return SearchObjects.BUILT_IN.settingValue(text);
    }
    String value =
        SettingValues.checked(name, text, Objects.requireNonNull(SettingValues.defaultOf(name)));
    DateStyleSetting.requireStorable(name, value);
    return value;
  }

  /// @throws SqlError 42704 if there is no such setting, 55P02 if it cannot change at run time,
  ///   0A000 if it would have no effect
  public static void requireAlterable(String name) {
    if (isOfRouter(name) || isSessionDefault(name)) {
      return;
    }
    if (name.equals(Settings.MAX_CONNECTIONS)) {
      throw needsRestart(name)
          .withHint("Restart the routers with router.postgres.connections-max.");
    }
    if (name.startsWith("router.") || name.startsWith("node.")) {
      throw needsRestart(name)
          .withHint(
              name.matches("router.console.slow.statement")
                  ? "Set " + SLOW_STATEMENT + " instead."
                  : "Servers read their configuration from flags, the environment or a file at startup.");
    }
    if (CronSettings.isName(name)) {
      throw SettingPrivileges.misplaced(name, "ALTER DATABASE");
    }
    if (SettingValues.defaultOf(name) == null) {
      throw Settings.unknown(name);
    }
    throw SettingValues.isIgnored(name)
        ? new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED,
            "parameter \"%s\" has no effect here, so it is not stored".formatted(name))
        : new SqlError(
            SqlState.CANT_CHANGE_RUNTIME_PARAM,
            "parameter \"%s\" cannot be changed by ALTER SYSTEM".formatted(name));
  }

  private static SqlError needsRestart(String name) {
    return new SqlError(
        SqlState.CANT_CHANGE_RUNTIME_PARAM,
        "parameter \"%s\" cannot be changed without restarting the server".formatted(name));
  }
}
