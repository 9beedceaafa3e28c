package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import java.util.List;

/// What format level 14 adds to the archives of {@link RecordedFormatIT}.
final class LevelFourteen {
  /// Each is refused below the level.
  static final List<String> DEFINITIONS =
      List.of(
          """
          CREATE TABLE events (id int, day date, PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
          CREATE TABLE events_old PARTITION OF events DEFAULT;
          CREATE TABLE events_new PARTITION OF events FOR VALUES FROM ('2026-01-01') TO (MAXVALUE)
            PARTITION BY HASH (id);
          CREATE TABLE events_0 PARTITION OF events_new FOR VALUES WITH (MODULUS 2, REMAINDER 0);
          CREATE TABLE events_1 PARTITION OF events_new FOR VALUES WITH (MODULUS 2, REMAINDER 1)
          """,
          """
          CREATE COLLATION numbered (provider = icu, locale = 'und-u-kn');
          CREATE TABLE labels (name text COLLATE numbered PRIMARY KEY)
          """,
          "CREATE EXTENSION hstore; CREATE TABLE tagged (tags hstore);"
              + "CREATE INDEX by_tag ON tagged USING gin (tags)",
          "CREATE EXTENSION vector; CREATE TABLE points (id int PRIMARY KEY, v vector(2))",
          "CREATE AGGREGATE product(int) (SFUNC = int4mul, STYPE = int, INITCOND = '1')",
          "CREATE ROLE guest; GRANT SELECT (customer) ON orders TO guest WITH GRANT OPTION");

  private LevelFourteen() {}

  static void write(SqlClient sql) {
    sql.update(String.join(";", DEFINITIONS));
    sql.update(
        """
        INSERT INTO events VALUES (2, '2025-01-01'), (3, '2026-06-01');
        INSERT INTO labels VALUES ('a10'), ('a9'), ('B1');
        INSERT INTO tagged VALUES ('k=>v, n=>NULL');
        INSERT INTO points SELECT i, ARRAY[i, i % 3] FROM generate_series(1, 100) i
        """);
    sql.update("CREATE INDEX near ON points USING ivfflat (v vector_l2_ops) WITH (lists = 4)");
  }

  static void read(SqlClient sql) {
    sql.query(
        "SELECT bt_index_check('labels_pkey'), bt_index_check('near'), bt_index_check('by_tag')");
    assertThat(
            sql.query(
                """
                SELECT concat_ws(' ', (SELECT product(id) FROM events),
                  (SELECT tableoid::regclass FROM events WHERE id = 3 AND day = '2026-06-01'),
                  ARRAY(SELECT name FROM labels ORDER BY name), tags -> 'k', xmin::text <> '2',
                  (SELECT v FROM points ORDER BY v <-> '[50,2]' LIMIT 1),
                  has_column_privilege('guest', 'orders', 'customer', 'SELECT WITH GRANT OPTION'),
                  has_column_privilege('guest', 'orders', 'total', 'SELECT'))
                FROM tagged
                """))
        .extracting(row -> row.getString(0))
        .containsExactly("6 events_1 {a9,a10,B1} v t [50,2] t f");
  }
}
