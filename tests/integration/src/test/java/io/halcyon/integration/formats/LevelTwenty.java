package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.sql.SpreadConfig;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// What format level 20 adds to the archives of {@link RecordedFormatIT}: colocated tables and
/// sequences, key blocks, tables that have moved, and cached tables.
final class LevelTwenty {
  /// Each is refused below the level.
  static final List<String> DEFINITIONS =
      List.of(
          "CREATE TABLE together (id int PRIMARY KEY) WITH (placement = colocated)",
          "CREATE TABLE in_blocks (id int PRIMARY KEY) WITH (key_blocks = on)",
          "CREATE TABLE in_memory (id int PRIMARY KEY) WITH (cached = on)",
          "ALTER TABLE kinds SET (placement = colocated)");

  private static final SqlOptions DATABASE = SqlOptions.DEFAULT.in("twenty");
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final List<String> TABLES =
      List.of("small", "blocks", "single", "preset", "moved", "returned", "lookup");

  /// The keys are in 24 blocks.
  private static final int ROWS = 60;

  private static final int KEY_STEP = 100;

  private LevelTwenty() {}

  static void write(SqlClient cluster) {
    cluster.update("CREATE DATABASE twenty");
    SqlClient sql = cluster.with(DATABASE);
    sql.update(
        """
        CREATE TABLE small (id int PRIMARY KEY, v int UNIQUE, n serial);
        CREATE TABLE blocks (id bigint PRIMARY KEY, v int) WITH (placement = spread, key_blocks = on);
        CREATE INDEX ON blocks (v) WITH (local);
        CREATE TABLE single (id int PRIMARY KEY, v int UNIQUE) WITH (placement = spread, key_blocks = off);
        CREATE TABLE moved (id int PRIMARY KEY, v int UNIQUE);
        CREATE TABLE lookup (id int PRIMARY KEY, v int UNIQUE) WITH (cached = on);
        SET LOCAL default_table_placement = spread;
        CREATE TABLE returned (id int PRIMARY KEY, v int UNIQUE);
        SET LOCAL default_key_blocks = off;
        CREATE TABLE preset (id int PRIMARY KEY, v int UNIQUE)
        """);
    for (String table : TABLES) {
      sql.update(
          "INSERT INTO %s (id, v) SELECT i * %d, i FROM generate_series(1, %d) i"
              .formatted(table, KEY_STEP, ROWS));
    }
    sql.update("CREATE TABLE versions AS SELECT id, xmin::text AS version FROM moved");
    sql.update("ALTER TABLE moved SET (placement = spread)");
    sql.update("ALTER TABLE returned SET (placement = colocated)");
  }

  static void read(SqlClient cluster) {
    SqlClient sql = cluster.with(DATABASE);
    assertThat(
            column(
                sql,
                """
                SELECT concat_ws(' ', tablename, placement, mode, move_cause, label)
                FROM halcyon_table_placement LEFT JOIN pg_seclabel ON objoid = relid ORDER BY tablename
                """))
        .containsExactly(
            "blocks spread spread key_blocks=on, placement=spread",
            "lookup colocated auto cached=on",
            "moved spread spread statement placement=spread",
            "preset spread spread",
            "returned colocated colocated statement placement=colocated",
            "single spread spread key_blocks=off, placement=spread",
            "small colocated auto",
            "versions colocated auto");
    TABLES.forEach(table -> assertRowsAreFoundByKey(sql, table));
    sql.query(
        "SELECT bt_index_check(indexrelid) FROM pg_index WHERE indrelid::regclass::text = ANY ('{%s}')"
            .formatted(String.join(",", TABLES)));
    assertThat(
            column(
                sql,
                "SELECT count(*)::text FROM moved m JOIN versions USING (id) WHERE m.xmin::text = version"))
        .containsExactly(Integer.toString(ROWS));
    assertThat(
            column(
                sql, "INSERT INTO small (id) VALUES (0) RETURNING (n > %d)::text".formatted(ROWS)))
        .containsExactly("true");
  }

  /// Only a read by key shows that a row is on the shard of its token.
  private static void assertRowsAreFoundByKey(SqlClient sql, String table) {
    List<String> keys =
        IntStream.rangeClosed(1, ROWS).mapToObj(i -> Integer.toString(i * KEY_STEP)).toList();
    assertThat(
            column(
                sql,
                "SELECT id::text FROM %s WHERE id IN (%s) ORDER BY v"
                    .formatted(table, String.join(",", keys))))
        .as(table)
        .isEqualTo(keys);
  }

  /// Returns a router's settings with which every table that has rows spreads, or none does.
  static RouterConfig spreading(RouterConfig router, boolean eagerly) {
    SpreadConfig usual = SpreadConfig.DEFAULT;
    Duration interval = eagerly ? Duration.ofMillis(100) : Duration.ZERO;
    return router.withSql(
        router
            .sql()
            .withSpread(
                new SpreadConfig(
                    1, usual.groupBytes(), usual.keyRate(), interval, usual.pauseMax())));
  }

  /// Leaves the job of an automatic move, and a move that is held back. The router must be {@link
  /// #spreading} eagerly.
  static void writeAutomaticMoves(SqlClient sql) {
    sql.update("CREATE TABLE kept (id int PRIMARY KEY) WITH (placement = colocated)");
    sql.update("INSERT INTO kept VALUES (1)");
    sql.update("CREATE TABLE grown (id int PRIMARY KEY)");
    sql.update("INSERT INTO grown VALUES (1), (300)");
    Eventually.holds(
        "the table has spread",
        PATIENCE,
        () ->
            !sql.query("SELECT FROM halcyon_table_placement WHERE move_cause = 'size'").isEmpty());
  }

  static void readAutomaticMoves(SqlClient sql) {
    sql.query("TABLE halcyon_jobs");
    assertThat(
            column(
                sql,
                """
                SELECT concat_ws(' ', placement, mode, move_cause, (SELECT sum(id) FROM grown WHERE id IN (1, 300)))
                FROM halcyon_table_placement WHERE tablename IN ('grown', 'kept') ORDER BY tablename
                """))
        .containsExactly("spread auto size 301", "colocated colocated 301");
  }

  private static List<String> column(SqlClient sql, String query) {
    return sql.query(query).stream().map(row -> String.valueOf(row.getString(0))).toList();
  }
}
