package io.halcyon.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// The startup options of a SQL session.
///
/// @param database the database name; empty for the cluster's initial database
/// @param settings session settings as for `SET`, for example `TimeZone`, `search_path` or
///   `application_name`
public record SqlOptions(String user, String database, Map<String, String> settings) {
  public static final SqlOptions DEFAULT = new SqlOptions("halcyon", "", Map.of());

  public SqlOptions {
    settings = Map.copyOf(settings);
  }

  /// @throws SqlException 22021 if a name or a value has an invalid character
  void requireValidText() {
    settings.forEach(
        (name, value) -> Text.forSql(value, "setting " + Text.forSql(name, "a setting's name")));
    Text.forSql(user, "the user name");
    Text.forSql(database, "the database name");
  }

  /// Returns the same options for another database.
  public SqlOptions in(String other) {
    return new SqlOptions(user, other, settings);
  }

  /// Returns a copy with one setting added or replaced.
  public SqlOptions with(String setting, String value) {
    Map<String, String> more = new LinkedHashMap<>(settings);
    more.put(setting, value);
    return new SqlOptions(user, database, more);
  }

  /// Returns a copy with `statement_timeout` set. A statement that exceeds it fails with 57014.
  public SqlOptions withStatementTimeout(Duration timeout) {
    return with("statement_timeout", Long.toString(timeout.toMillis()));
  }
}
