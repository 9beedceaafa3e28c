package io.halcyon.verify.database;

import io.halcyon.client.SqlClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The schema that contains all SQL objects of one run.
///
/// @param source the connection string by which the subscriber of its {@link SqlLedger} reaches the
///   cluster; null if it has none
record SqlSchema(String name, TableLayout layout, Pairs pairs, @Nullable String source) {
  /// How the key-value pairs are stored.
  enum Pairs {
    ONE_TABLE,
    /// In a spread and a colocated table, each with about half of the keys.
    TWO_TABLES,
    /// As {@link PinnedPairs}, in a tablespace of the schema's name.
    PINNED
  }

  private static final String PAIR = "pair";
  private static final String COLOCATED_PAIR = "colocated_pair";
  private static final String PAIR_COLUMNS = "(k text PRIMARY KEY, v text NOT NULL)";

  /// @param prefix of the run's keys, as `verify/mwx0ht9x/`
  static SqlSchema of(String prefix, TableLayout layout) {
    String word = prefix.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "_");
    return new SqlSchema("scratch_" + word.replaceAll("_$", ""), layout, Pairs.ONE_TABLE, null);
  }

  SqlSchema pinning() {
    return new SqlSchema(name, layout, Pairs.PINNED, source);
  }

  /// Divides the pairs between two tables if the placement is mixed.
  SqlSchema mixing() {
    return layout.placement() == Placement.MIXED
        ? new SqlSchema(name, layout, Pairs.TWO_TABLES, source)
        : this;
  }

  SqlSchema publishedAt(String connection) {
    return new SqlSchema(name, layout, pairs, connection);
  }

  boolean pinned() {
    return pairs == Pairs.PINNED;
  }

  /// Qualifies the names in a statement: `@x` stands for the schema's `x`.
  String in(String sql) {
    return sql.replace("@", name + ".");
  }

  /// Returns the qualified names of the tables that hold pairs.
  List<String> pairTables() {
    return pairs == Pairs.TWO_TABLES
        ? List.of(in("@" + PAIR), in("@" + COLOCATED_PAIR))
        : List.of(in("@" + PAIR));
  }

  /// Returns the qualified name of the table that holds a key.
  String pairTable(String key) {
    List<String> tables = pairTables();
    return tables.get(Math.floorMod(key.hashCode(), tables.size()));
  }

  /// Creates the schema and the objects that most workloads use. Idempotent.
  void create(SqlClient sql) {
    sql.update("CREATE SCHEMA IF NOT EXISTS " + name);
    switch (pairs) {
      case ONE_TABLE -> createTable(sql, PAIR, PAIR_COLUMNS);
      case TWO_TABLES -> {
        createTable(sql, PAIR, PAIR_COLUMNS, false);
        createTable(sql, COLOCATED_PAIR, PAIR_COLUMNS, true);
      }
      case PINNED ->
          sql.update(
              in("CREATE TABLE IF NOT EXISTS @pair " + PAIR_COLUMNS + " PARTITION BY HASH (k)"));
    }
    createTable(sql, "queue", "(element bigint PRIMARY KEY)");
    sql.update(in("CREATE SEQUENCE IF NOT EXISTS @numbers"));
    createTable(sql, "team", "(id bigint PRIMARY KEY)");
    createTable(
        sql,
        "member",
        """
        (id bigint PRIMARY KEY, badge bigint NOT NULL UNIQUE,
        team bigint NOT NULL REFERENCES @team, score integer NOT NULL)\
        """);
    sql.update(in("CREATE INDEX IF NOT EXISTS member_by_score ON @member (score)"));
  }

  /// Creates a table where the layout places it. Idempotent.
  ///
  /// @param definition what follows the table's name
  void createTable(SqlClient sql, String table, String definition) {
    createTable(sql, table, definition, layout.colocates(table));
  }

  private void createTable(SqlClient sql, String table, String definition, boolean colocated) {
    sql.update(
        in("CREATE TABLE IF NOT EXISTS @" + table + " " + definition)
            + " "
            + layout.parameters(table, colocated));
  }

  /// Returns the name of a further database for a {@link SqlCachedCounter}.
  String cachedDatabase(int number) {
    return "cached" + number + "_" + name;
  }

  List<String> removal() {
    List<String> statements =
        new ArrayList<>(List.of("DROP SCHEMA IF EXISTS " + name + " CASCADE"));
    if (pinned()) {
      statements.add("DROP TABLESPACE IF EXISTS " + name);
    }
    for (int number = 1; number < Tables.CACHED_DATABASES; number++) {
      statements.add("DROP DATABASE IF EXISTS " + cachedDatabase(number) + " WITH (FORCE)");
    }
    return statements;
  }
}
