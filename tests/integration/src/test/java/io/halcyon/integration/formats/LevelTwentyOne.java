package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;

/// What format level 21 adds to the archives of {@link RecordedFormatIT}: the references of stored
/// SQL, and function bodies that are bound when they are created.
final class LevelTwentyOne {
  private static final SqlOptions DATABASE = SqlOptions.DEFAULT.in("twenty_one");

  private LevelTwentyOne() {}

  static void write(SqlClient cluster) {
    cluster.update("CREATE DATABASE twenty_one");
    cluster
        .with(DATABASE)
        .update(
            """
            CREATE TYPE pair AS (a int, b int);
            CREATE FUNCTION half(n int) RETURNS int IMMUTABLE RETURN n / 2;
            CREATE FUNCTION half(n text) RETURNS text IMMUTABLE RETURN left(n, 1);
            CREATE TABLE t (n int CHECK (half(n) < 9), p pair, spare int);
            INSERT INTO t VALUES (6, (1, 2), 0);
            CREATE VIEW v AS SELECT (p).a FROM t;
            CREATE FUNCTION total() RETURNS bigint BEGIN ATOMIC SELECT sum(half(n)) FROM t; END
            """);
  }

  static void read(SqlClient cluster) {
    SqlClient sql = cluster.with(DATABASE);
    refused(sql, "DROP FUNCTION half(int)");
    refused(sql, "ALTER TABLE t DROP n");
    refused(sql, "ALTER TABLE t DROP p");
    sql.update("DROP FUNCTION half(text); ALTER TABLE t DROP spare");
    assertThat(sql.query("SELECT total() + a FROM v").getFirst().getLong(0)).isEqualTo(4);
  }

  /// Every archive has this view, with or without its references.
  static void readFirstDependencies(SqlClient sql) {
    refused(sql, "ALTER TABLE orders DROP total");
  }

  private static void refused(SqlClient sql, String drop) {
    assertThatThrownBy(() -> sql.update(drop)).hasMessageContaining("other objects depend on it");
  }
}
