package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import java.util.List;

/// What format level 18 adds to the archives of {@link RecordedFormatIT}. It has a database of its
/// own, because its default privileges apply to later types.
final class LevelEighteen {
  private static final SqlOptions DATABASE = SqlOptions.DEFAULT.in("eighteen");

  /// Each of these needs the level, and none needs another.
  static final List<String> DEFINITIONS =
      List.of(
          "CREATE ROLE reporter IN ROLE pg_read_all_data",
          "CREATE ROLE crew; CREATE ROLE chief; GRANT crew TO chief WITH ADMIN OPTION",
          "CREATE ROLE resetter; GRANT EXECUTE ON FUNCTION pg_stat_reset() TO resetter",
          """
          CREATE ROLE painter; CREATE TYPE hue AS ENUM ('red');
          REVOKE USAGE ON TYPE hue FROM PUBLIC; GRANT USAGE ON TYPE hue TO painter
          """,
          "CREATE TABLE probes AS SELECT 7 AS n; GRANT SELECT ON probes TO pg_monitor",
          "CREATE TABLE queue AS SELECT 1 AS n; CREATE VIEW places AS SELECT ctid AS place FROM queue",
          """
          CREATE TABLE quiet AS SELECT 1 AS n;
          CREATE TRIGGER same BEFORE UPDATE ON quiet FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()
          """,
          "ALTER DEFAULT PRIVILEGES REVOKE USAGE ON TYPES FROM PUBLIC");

  private static final List<String> USES =
      List.of(
          "GRANT crew TO painter GRANTED BY chief",
          "CREATE UNLOGGED TABLE scratch (n int)",
          "CREATE SEQUENCE tickets; COMMENT ON SEQUENCE tickets IS 'has gaps'");

  private LevelEighteen() {}

  static void write(SqlClient cluster) {
    cluster.update("CREATE DATABASE eighteen");
    SqlClient sql = cluster.with(DATABASE);
    DEFINITIONS.forEach(sql::update);
    USES.forEach(sql::update);
  }

  static void read(SqlClient cluster) {
    SqlClient sql = cluster.with(DATABASE);
    sql.update("CREATE DOMAIN later AS int");
    assertThat(
            sql.query(
                """
                SELECT concat_ws(' ', r, has_table_privilege(r, 'probes', 'SELECT'),
                  has_function_privilege(r, 'pg_stat_reset()', 'EXECUTE'), has_type_privilege(r, 'hue', 'USAGE'),
                  has_type_privilege(r, 'later', 'USAGE'))
                FROM unnest('{reporter,resetter,painter,pg_monitor}'::text[]) r
                UNION ALL SELECT concat_ws(' ', member::regrole, grantor::regrole, admin_option)
                FROM pg_auth_members WHERE roleid = 'crew'::regrole
                UNION ALL SELECT obj_description('tickets'::regclass, 'pg_class')
                """))
        .extracting(row -> row.getString(0))
        .containsExactlyInAnyOrder(
            "reporter t f f f",
            "resetter f t f f",
            "painter f f t f",
            "pg_monitor t f f f",
            "chief halcyon t",
            "painter chief f",
            "has gaps");
    assertThat(sql.query("SELECT n FROM queue, places WHERE queue.ctid = place")).hasSize(1);
    assertThat(sql.query("UPDATE quiet SET n = 1 RETURNING n")).isEmpty();
    assertThat(
            sql.query("SELECT 1 FROM pg_class WHERE relname = 'scratch' AND relpersistence = 'u'"))
        .hasSize(1);
    sql.update("SET LOCAL ROLE chief; GRANT crew TO reporter");
    assertThatThrownBy(() -> sql.update("SET LOCAL ROLE painter; GRANT crew TO resetter"))
        .hasMessageContaining("must have admin option");
  }
}
