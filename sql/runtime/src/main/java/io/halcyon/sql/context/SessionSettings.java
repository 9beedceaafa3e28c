package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A session's settings.
public interface SessionSettings {
  /// A row of `pg_settings`.
  ///
  /// @param initial the value at the start of the session
  /// @param fixed whether the setting is read-only
  /// @param source null if the source can be derived from the values
  record Setting(
      String name, String value, String initial, boolean fixed, @Nullable String source) {}

  /// Returns a setting's value as text; null if there is none of that name.
  @Nullable String find(String name);

  /// Returns a value of a setting as `SHOW` writes it.
  String formatForShow(String name, String value);

  DateStyle dateStyle();

  /// Returns all settings.
  List<Setting> list();

  /// Changes a setting and returns its new value.
  ///
  /// @param value null for the value at the start of the session
  /// @param local whether the change lasts only until the transaction ends
  String set(String name, @Nullable String value, boolean local);

  /// Waits for all routers to apply `ALTER SYSTEM`; returns whether they have confirmed it.
  boolean reload();

  /// Has no setting, and refuses changes.
  SessionSettings NONE =
      new SessionSettings() {
        @Override
        public @Nullable String find(String name) {
          return null;
        }

        @Override
        public String formatForShow(String name, String value) {
          throw SqlError.unsupported("a setting outside of a session");
        }

        @Override
        public DateStyle dateStyle() {
          return DateStyle.ISO;
        }

        @Override
        public List<Setting> list() {
          return List.of();
        }

        @Override
        public String set(String name, @Nullable String value, boolean local) {
          throw SqlError.unsupported("a setting outside of a session");
        }

        @Override
        public boolean reload() {
          throw SqlError.unsupported("a setting outside of a session");
        }
      };
}
