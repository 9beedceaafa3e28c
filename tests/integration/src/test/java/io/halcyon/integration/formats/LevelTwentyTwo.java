package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;

/// What format level 22 adds to the archives of {@link RecordedFormatIT}: the collation `C` that
/// knows only ASCII letters, in a column and in stored SQL.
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
            INSERT INTO t VALUES ('AÉ', 'É')
            """);
  }

  static void read(SqlClient cluster) {
    SqlClient sql = cluster.with(DATABASE);
    assertThat(sql.query("TABLE v").getFirst().getString(0)).isEqualTo("aÉÉé");
    sql.update("INSERT INTO t VALUES ('aé')");
    assertThatThrownBy(() -> sql.update("INSERT INTO t VALUES ('aÉ')"))
        .hasMessageContaining("duplicate key");
  }
}
