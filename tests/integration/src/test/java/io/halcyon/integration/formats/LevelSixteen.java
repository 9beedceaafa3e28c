package io.halcyon.integration.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;

/// What format level 16 adds to the archives of {@link RecordedFormatIT}. The split of level 13
/// also leaves discarded tokens there.
final class LevelSixteen {
  private LevelSixteen() {}

  /// Each statement is prepared as intent batches. The node is killed as soon as the last one has
  /// committed, while it resolves that one's batches.
  static void write(SqlClient sql) {
    sql.update(
        "CREATE TABLE batched (id int PRIMARY KEY, v int) WITH (placement = spread, key_blocks = off)");
    sql.update("CREATE INDEX ON batched (v)");
    sql.update("INSERT INTO batched SELECT i, i FROM generate_series(1, 6000) i");
    sql.update("DELETE FROM batched WHERE id % 6 = 0");
    sql.update("UPDATE batched SET v = -v");
  }

  static void read(SqlClient sql) {
    sql.query("SELECT bt_index_check('batched_v_idx')");
    assertThat(sql.query("SELECT concat_ws(' ', count(*), sum(v)) FROM batched"))
        .extracting(row -> row.getString(0))
        .containsExactly("5000 -15000000");
    assertThat(sql.update("DELETE FROM batched WHERE v < -3000")).isEqualTo(2500);
  }
}
