package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.core.testing.Eventually;
import java.time.Duration;
import java.util.List;

/// What format level 22 adds to the archives of {@link RecordedFormatIT}: the collation `C` that
/// knows only ASCII letters, stored SQL with ids, the comment of a view's column, the settings of
/// an index, a template, a schedule, jobs at a destination, a limit and an audit setting.
final class LevelTwentyTwo {
  private static final SqlOptions DATABASE = SqlOptions.DEFAULT.in("twenty_two");

  private LevelTwentyTwo() {}

  static void write(SqlClient cluster) {
    cluster.update("CREATE DATABASE twenty_two");
    cluster
        .with(DATABASE)
        .update(
            """
            CREATE TABLE t (c text COLLATE "C", d text);
            CREATE UNIQUE INDEX ON t (lower(c));
            CREATE VIEW v AS SELECT lower(c) || lower(d COLLATE "C") || lower(d) AS x FROM t;
            INSERT INTO t VALUES ('AÉ', 'É');
            CREATE TYPE mood AS ENUM ('sad', 'glad');
            CREATE TYPE pair AS (a int, b int);
            CREATE FUNCTION twice(n bigint) RETURNS bigint IMMUTABLE RETURN 2 * n;
            CREATE TABLE u (n int CHECK (twice(n) < 9), m mood DEFAULT 'glad', p pair DEFAULT ROW(1, 2), b bytea);
            CREATE VIEW w AS SELECT twice(n), (p).b, u AS whole FROM u JOIN u AS o USING (n, p) WHERE o.m = 'glad';
            COMMENT ON COLUMN w.b IS 'second';
            SET bytea_output = escape;
            CREATE UNIQUE INDEX ON u (left(b::text, 2));
            RESET bytea_output;
            INSERT INTO u (n, b) VALUES (1, 'ab');
            ALTER TYPE mood RENAME VALUE 'glad' TO 'happy';
            ALTER TYPE pair RENAME ATTRIBUTE b TO c;
            ALTER FUNCTION twice RENAME TO doubled;
            CREATE FUNCTION twice(n int) RETURNS bigint RETURN 100
            """);
    cluster.update("CREATE DATABASE twenty_two_template IS_TEMPLATE true");
    cluster.update(
        """
        ALTER DATABASE twenty_two_template SET halcyon.max_objects = 0;
        ALTER DATABASE twenty_two_template SET pgaudit.log = write
        """);
    cluster
        .with(DATABASE)
        .update("CREATE EXTENSION pg_cron; SELECT cron.schedule('never', '0 0 30 2 *', 'TABLE t')");
  }

  /// Leaves paused jobs, because the record of a finished one expires. The router must have the
  /// destination `vault`.
  static void writeJobs(SqlClient cluster) {
    SqlClient sql = cluster.with(DATABASE);
    sql.update(
        """
        CREATE ROLE archivist IN ROLE pg_start_backup;
        GRANT USAGE ON DESTINATION vault TO archivist
        """);
    for (String statement :
        List.of(
            "CREATE FEED FOR TABLE t TO vault 'feed'",
            "BACKUP TO vault 'backup' WITH (detached, rate = '64KiB')")) {
      sql.update("PAUSE JOB " + sql.query(statement).getFirst().getInt("job_id"));
    }
  }

  static void readJobs(SqlClient cluster) {
    assertThat(
            cluster.query(
                """
                SELECT concat_ws(' ', kind, target, status) FROM halcyon_jobs WHERE target IN ('vault/feed', 'vault/backup')
                UNION ALL SELECT concat_ws(' ', grantee, destination, pg_has_role(grantee, 'pg_start_backup', 'usage'))
                FROM halcyon_destination_privileges
                """))
        .extracting(row -> row.getString(0))
        .containsExactlyInAnyOrder(
            "feed vault/feed paused", "backup vault/backup paused", "archivist vault t");
  }

  static void read(SqlClient cluster) {
    SqlClient sql = cluster.with(DATABASE);
    assertThat(sql.query("TABLE v").getFirst().getString(0)).isEqualTo("aÉÉé");
    sql.update("INSERT INTO t VALUES ('aé')");
    assertThatThrownBy(() -> sql.update("INSERT INTO t VALUES ('aÉ')"))
        .hasMessageContaining("duplicate key");
    sql.update("INSERT INTO u (n, b) VALUES (2, 'ac')");
    assertThatThrownBy(() -> sql.update("INSERT INTO u (n, b) VALUES (3, 'abc')"))
        .hasMessageContaining("duplicate key");
    assertThat(sql.query("SELECT concat_ws(' ', twice, b, (whole).m) FROM w ORDER BY 1"))
        .extracting(row -> row.getString(0))
        .containsExactly("2 2 happy", "4 2 happy");
    assertThat(sql.query("SELECT col_description('w'::regclass, 2)").getFirst().getString(0))
        .isEqualTo("second");
    assertThat(sql.query("SELECT datname FROM pg_database WHERE datistemplate"))
        .extracting(row -> row.getString(0))
        .containsExactly("twenty_two_template");
    SqlClient limited = cluster.with(SqlOptions.DEFAULT.in("twenty_two_template"));
    assertThat(limited.query("SHOW pgaudit.log").getFirst().getString(0)).isEqualTo("write");
    assertThatThrownBy(() -> limited.update("CREATE TABLE t (n int)"))
        .hasMessageContaining("halcyon.max_objects");
    // The scheduler lists a schedule only in the database that it was created in.
    Eventually.holds(
        "the schedule is active",
        Duration.ofMinutes(2),
        () -> !sql.query("SELECT FROM halcyon_schedules WHERE jobname = 'never'").isEmpty());
  }
}
