package io.halcyon.verify.database;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The schema that contains all SQL objects of one run.
///
/// @param pinned whether its pairs are {@link PinnedPairs}, in a tablespace of the same name
/// @param source the connection string by which the subscriber of its {@link SqlLedger} reaches the
///   cluster; null if it has none
record SqlSchema(String name, boolean pinned, @Nullable String source) {
  /// @param prefix of the run's keys, as `verify/mwx0ht9x/`
  static SqlSchema of(String prefix) {
    String word = prefix.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "_");
    return new SqlSchema("scratch_" + word.replaceAll("_$", ""), false, null);
  }

  SqlSchema pinning() {
    return new SqlSchema(name, true, source);
  }

  SqlSchema publishedAt(String connection) {
    return new SqlSchema(name, pinned, connection);
  }

  /// Qualifies the names in a statement: `@x` stands for the schema's `x`.
  String in(String sql) {
    return sql.replace("@", name + ".");
  }

  /// Returns the idempotent statements that create the schema and its objects.
  List<String> creation() {
    return List.of(
        "CREATE SCHEMA IF NOT EXISTS " + name,
        in(
            "CREATE TABLE IF NOT EXISTS @pair (k text PRIMARY KEY, v text NOT NULL)"
                + (pinned ? " PARTITION BY HASH (k)" : "")),
        in("CREATE TABLE IF NOT EXISTS @queue (element bigint PRIMARY KEY)"),
        in("CREATE SEQUENCE IF NOT EXISTS @numbers"),
        in("CREATE TABLE IF NOT EXISTS @team (id bigint PRIMARY KEY)"),
        in(
            """
            CREATE TABLE IF NOT EXISTS @member (id bigint PRIMARY KEY, badge bigint NOT NULL UNIQUE,
            team bigint NOT NULL REFERENCES @team, score integer NOT NULL)\
            """),
        in("CREATE INDEX IF NOT EXISTS member_by_score ON @member (score)"));
  }

  List<String> removal() {
    String tables = "DROP SCHEMA IF EXISTS " + name + " CASCADE";
    return pinned ? List.of(tables, "DROP TABLESPACE IF EXISTS " + name) : List.of(tables);
  }
}
