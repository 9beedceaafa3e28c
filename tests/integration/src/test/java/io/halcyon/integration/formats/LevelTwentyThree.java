package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;

/// The formats that cluster version 23 has added.
final class LevelTwentyThree {
  private static final SqlOptions DATABASE = SqlOptions.DEFAULT.in("twenty_three");

  private LevelTwentyThree() {}

  /// Leaves a rebuilt table, a schema change with its role's id, a shard key without a primary key,
  /// a function's hints, a pattern class, and a domain over one that calls a function.
  static void write(SqlClient cluster) {
    cluster.update("CREATE DATABASE twenty_three");
    SqlClient sql = cluster.with(DATABASE);
    sql.update("CREATE TABLE t (n int PRIMARY KEY, m int); INSERT INTO t VALUES (1, 2), (2, 3)");
    sql.update("CREATE INDEX ON t (m)");
    sql.update("REINDEX TABLE t");
    sql.update("CREATE TABLE keyless (n int, m int)");
    sql.update("ALTER TABLE keyless SET (distribute_by = 'm')");
    sql.update("CREATE FUNCTION filled(text) RETURNS boolean PARALLEL SAFE COST 2 RETURN $1 <> ''");
    sql.update("CREATE DOMAIN label AS text CHECK (filled(VALUE)); CREATE DOMAIN title AS label");
    sql.update("CREATE TABLE titles (t title); CREATE INDEX prefix ON titles (t text_pattern_ops)");
  }

  /// Leaves the protection of a finished export. The router must have the destination `vault`.
  static void writeJobs(SqlClient cluster) {
    cluster.with(DATABASE).query("CREATE FEED FOR TABLE t TO vault 'export' WITH (until = 'now')");
  }

  static void read(SqlClient cluster) {
    SqlClient sql = cluster.with(DATABASE);
    assertThat(sql.query("SELECT n FROM t WHERE m = 3").getFirst().getInt(0)).isEqualTo(2);
    assertThat(sql.query("SELECT label FROM pg_seclabels").getFirst().getString(0))
        .contains("distribute_by=(m)");
    assertThat(
            sql.query(
                    "SELECT pg_get_functiondef('filled'::regproc) || pg_get_indexdef('prefix'::regclass)")
                .getFirst()
                .getString(0))
        .contains("PARALLEL SAFE COST 2", "(t text_pattern_ops)");
    assertThatThrownBy(() -> sql.update("INSERT INTO titles VALUES ('')"))
        .hasMessageContaining("label_check");
  }
}
