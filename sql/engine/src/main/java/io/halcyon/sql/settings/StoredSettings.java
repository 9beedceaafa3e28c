package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.auth.privilege.ReplicationRole;
import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// Settings that are stored with a role, a database or a function. They are validated when they are
/// stored, because an invalid one could lock all users out. Stateless.
public final class StoredSettings {
  /// Limits one object's settings: every router holds the whole catalog, and any user may store
  /// settings.
  private static final int CHARS_MAX = 16_384;

  private static final Set<String> OF_ONE_SESSION = Set.of("role", "session_authorization");

  /// Settings that earlier releases accepted and stored without validation.
  private static final Pattern ONCE_UNCHECKED =
      Pattern.compile(
          "(?i)constraint_exclusion|(cpu_\\w+|random_page|seq_page)_cost|effective_cache_size|jit"
              + "|enable_((bitmap|index|indexonly|seq)scan|hashagg|(hash|merge)join|nestloop|sort)"
              + "|(from|join)_collapse_limit|(maintenance_)?work_mem|plan_cache_mode|temp_buffers"
              + "|max_parallel_(maintenance_workers|workers_per_gather)|synchronous_commit"
              + "|lc_(monetary|numeric|time)|xmloption|backslash_quote|default_table_access_method"
              + "|plpgsql\\.\\w+");

  private StoredSettings() {}

  /// Returns a value with which a session or function starts, or the default if an earlier release
  /// may have stored it unchecked and it is invalid. An error would lock the role out.
  static String usable(String name, String value) {
    String initial = SettingValues.defaultOf(name);
    if (initial == null || !ONCE_UNCHECKED.matcher(name).matches()) {
      return value;
    }
    try {
      return SettingValues.checked(name.toLowerCase(Locale.ROOT), value, initial);
    } catch (SqlError invalid) {
      return initial;
    }
  }

  /// Returns a function's settings, without those of an earlier release that have no effect. Its
  /// body may read an unknown one of `halcyon`, so that stays, and fails the call.
  public static Map<String, String> ofFunction(Map<String, String> stored) {
    if (stored.isEmpty()) {
      return stored;
    }
    Map<String, String> settings = new TreeMap<>(AuditSettings.fromStored(stored));
    settings
        .keySet()
        .removeIf(name -> SettingPrivileges.isLimit(name) || CronSettings.isName(name));
    stored.forEach((name, value) -> {
      if (name.regionMatches(true, 0, "halcyon.", 0, "halcyon.".length())
          && SettingValues.isReservedAndUnknown(name)) {
        settings.put(name, value);
      }
    });
    return settings;
  }

  /// Returns the settings after a `SET` or `RESET`.
  ///
  /// @param ofAllRoles whether they are those of a database or of `ROLE ALL`
  /// @throws SqlError if the setting does not exist, the value is invalid, or the user may not set
  ///   it
  public static Map<String, String> changed(
      Map<String, String> before,
      SessionStatement change,
      boolean ofAllRoles,
      SessionContext session) {
    Map<String, String> after = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    after.putAll(AuditSettings.fromStored(before));
    switch (change) {
      case SessionStatement.Reset(_, String name) when name == null ->
          after
              .keySet()
              .removeIf(each ->
                  !SettingPrivileges.isOfSuperusers(each)
                      || session.services().privileges().superuser());
      case SessionStatement.Reset(_, String name) -> remove(after, name, session);
      case SessionStatement.Set set when set.values().isEmpty() ->
          remove(after, set.name(), session);
      case SessionStatement.Set set ->
          put(after, set.name(), SettingText.of(set.name(), set.values()), ofAllRoles, session);
      case SessionStatement.SetFromCurrent(_, _, String name) ->
          put(
              after,
              name,
              Objects.requireNonNullElse(session.services().settings().find(name), ""),
              ofAllRoles,
              session);
      default -> throw SqlError.unsupported("storing this kind of setting", change.at());
    }
    return AuditSettings.toStored(after);
  }

  private static void remove(Map<String, String> all, String name, SessionContext session) {
    SettingPrivileges.require(name, null, session.services().privileges()::superuser);
    all.remove(name);
  }

  private static void put(
      Map<String, String> all,
      String name,
      String value,
      boolean ofAllRoles,
      SessionContext session) {
    if (OF_ONE_SESSION.contains(name.toLowerCase(Locale.ROOT))
        || TransactionModes.isProperty(name)) {
      throw SqlError.unsupported("storing the parameter \"%s\"".formatted(name));
    }
    if (ReplicationRole.isReplica(name, value)) {
      ReplicationRole.require(session.services().privileges().superuser());
    }
    BooleanSupplier superuser = session.services().privileges()::superuser;
    if (ofAllRoles) {
      SettingPrivileges.requireForAllRoles(name, value, superuser);
    } else {
      SettingPrivileges.require(name, value, superuser);
    }
    Settings checked = new Settings(session.user(), Map.of());
    checked.set(name, value);
    if (CronSettings.isName(name)) {
      var _ = CronSettings.of(Map.of(name.toLowerCase(Locale.ROOT), value));
    }
    DateStyleSetting.requireStorable(name, checked.get(DateStyle.SETTING));
    // A dump would write an empty list, which is a syntax error.
    boolean noPath = value.isEmpty() && name.equalsIgnoreCase("search_path");
    all.put(checked.canonical(name), noPath ? "\"\"" : value);
    if (all.entrySet().stream()
            .mapToLong(each -> each.getKey().length() + (long) each.getValue().length())
            .sum()
        > CHARS_MAX) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "the stored settings of one object may have %d characters".formatted(CHARS_MAX));
    }
    if (SettingValues.needsNotice(name)) {
      session.services().notices().send(SettingValues.noEffect(name));
    }
  }
}
