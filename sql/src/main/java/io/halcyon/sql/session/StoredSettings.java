package io.halcyon.sql.session;

import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.role.ReplicationRole;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Settings that are kept with a role, a database or a function. They are checked when they are
/// stored: one that is wrong would keep everybody out. Stateless.
public final class StoredSettings {
  /// Every router holds the whole catalog, and any user may store settings of his own.
  private static final int CHARS_MAX = 16_384;

  private static final Set<String> OF_ONE_SESSION = Set.of("role", "session_authorization");

  private StoredSettings() {}

  /// Returns settings as a `SET` or `RESET` leaves them.
  ///
  /// @throws SqlError if there is no such setting, it takes no such value, or not from this user
  public static Map<String, String> changed(
      Map<String, String> before, SessionStatement change, SessionContext session) {
    Map<String, String> after = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    after.putAll(before);
    switch (change) {
      case SessionStatement.Reset(_, String name) when name == null -> after.clear();
      case SessionStatement.Reset(_, String name) -> after.remove(name);
      case SessionStatement.Set set when set.values().isEmpty() -> after.remove(set.name());
      case SessionStatement.Set set ->
          put(after, set.name(), SettingText.of(set.name(), set.values()), session);
      case SessionStatement.SetFromCurrent(_, _, String name) ->
          put(
              after,
              name,
              Objects.requireNonNullElse(session.services().setting(name), ""),
              session);
      default -> throw SqlError.unsupported("storing this kind of setting", change.at());
    }
    return Map.copyOf(after);
  }

  private static void put(
      Map<String, String> all, String name, String value, SessionContext session) {
    if (OF_ONE_SESSION.contains(name.toLowerCase(Locale.ROOT)) || Modes.isProperty(name)) {
      throw SqlError.unsupported("storing the parameter \"%s\"".formatted(name));
    }
    if (ReplicationRole.isReplica(name, value)) {
      ReplicationRole.require(session.services().superuser());
    }
    Settings checked = new Settings(session.user(), Map.of(name, value));
    // A dump would write an empty list, which is no statement.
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
    if (SettingValues.isWish(name)) {
      session.services().notice(SettingValues.noEffect(name));
    }
  }
}
