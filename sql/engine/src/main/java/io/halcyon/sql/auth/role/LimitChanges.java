package io.halcyon.sql.auth.role;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.SettingPrivileges;
import io.halcyon.sql.settings.SettingText;
import io.halcyon.sql.settings.StoredSettings;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Changes the stored settings of a database or role, among which its limits are.
///
/// Any role could store `temp_file_limit` before it had an effect, so that is never refused: a role
/// that is no administrator can lower it, and gets a warning otherwise.
///
/// @param holdsLimits whether the settings are those of one database or of one ordinary role
public record LimitChanges(CatalogSnapshot catalog, SessionContext session, boolean holdsLimits) {
  /// Returns whether a statement may lift limits. A `SECURITY DEFINER` function gives no such
  /// right, so that a function which an administrator wrote for another purpose cannot be misused.
  public static boolean isAdministrator(CatalogSnapshot catalog, SessionContext session) {
    return PrivilegeChecker.of(catalog, session).isSuperuser()
        && PrivilegeChecker.ofName(catalog, session, SecurityContext.of(session).login())
            .isSuperuser();
  }

  /// Returns the settings after a `SET` or `RESET`.
  ///
  /// @param ofAllRoles as for {@link StoredSettings#changed}
  Map<String, String> apply(
      Map<String, String> before, SessionStatement change, boolean ofAllRoles) {
    Limit named = limitOf(change);
    Map<String, String> after = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    if (named == null || named == Limit.TEMPORARY_BYTES) {
      after.putAll(StoredSettings.changed(before, change, ofAllRoles, session));
    } else {
      after.putAll(before);
      set(after, named, change);
    }
    if (!isAdministrator(catalog, session)) {
      for (Limit limit : Limit.ALL) {
        if (limit.in(after) > limit.in(before)) {
          keep(after, limit, limit.in(before), named != null);
        }
      }
    }
    return Map.copyOf(after);
  }

  private static @Nullable Limit limitOf(SessionStatement change) {
    String name =
        switch (change) {
          case SessionStatement.Reset reset -> reset.name();
          case SessionStatement.Set set -> set.name();
          case SessionStatement.SetFromCurrent current -> current.name();
          default -> null;
        };
    return name == null ? null : Limit.named(name);
  }

  private void set(Map<String, String> settings, Limit limit, SessionStatement change) {
    if (!isAdministrator(catalog, session)) {
      throw SettingPrivileges.denied(limit.setting())
          .withDetail("Only a superuser can change the limits of a database or role.");
    }
    long value =
        switch (change) {
          case SessionStatement.Set set when !set.values().isEmpty() ->
              limit.parse(SettingText.of(set.name(), set.values()));
          case SessionStatement.SetFromCurrent _ ->
              limit.parse(
                  Objects.requireNonNull(session.services().settings().find(limit.setting())));
          default -> Limit.NONE;
        };
    settings.remove(limit.setting());
    if (value == Limit.NONE) {
      return;
    }
    if (!holdsLimits) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "%s can be set only for one database, or for one role in all databases"
                  .formatted(limit.setting()))
          .withDetail("The first role cannot have limits.");
    }
    settings.put(limit.setting(), limit.format(value));
  }

  private void keep(Map<String, String> settings, Limit limit, long value, boolean warn) {
    settings.put(limit.setting(), limit.format(value));
    if (warn) {
      session
          .services()
          .notices()
          .send(
              new SqlError(
                      SqlState.WARNING,
                      "%s stays at %s".formatted(limit.setting(), limit.format(value)))
                  .withDetail("Only a superuser can raise or remove a limit."));
    }
  }
}
