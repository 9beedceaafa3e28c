package io.halcyon.sql.settings;

import io.halcyon.sql.context.Client;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// The values of settings that a session's client was last told. Owned by the session's thread.
final class ReportedSettings {
  /// The settings that are reported to the client when it connects and whenever they change.
  private static final List<String> REPORTED =
      List.of(
          "server_version",
          "server_encoding",
          "client_encoding",
          "application_name",
          "default_transaction_read_only",
          "in_hot_standby",
          Settings.IS_SUPERUSER,
          "session_authorization",
          "DateStyle",
          "IntervalStyle",
          "TimeZone",
          "integer_datetimes",
          "standard_conforming_strings");

  private final Map<String, String> last = new HashMap<>();
  private boolean current;

  /// Records that a value may have changed.
  void invalidate() {
    current = false;
  }

  /// @param values returns the value of a setting
  void sendChanges(Client client, UnaryOperator<String> values) {
    if (!current) {
      current = true;
      for (String name : REPORTED) {
        String value = values.apply(name);
        if (!value.equals(last.put(name, value))) {
          client.setting(name, value);
        }
      }
    }
  }
}
