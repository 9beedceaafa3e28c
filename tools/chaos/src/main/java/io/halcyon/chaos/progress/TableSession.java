package io.halcyon.chaos.progress;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlSession;
import java.util.HashMap;
import java.util.Map;

/// Runs SQL transactions on a table of its own, over one connection to each router.
final class TableSession implements UncontendedSession {
  private final String level;
  private final String table;
  private final boolean colocated;
  private final Map<HalcyonClient, SqlSession> idle = new HashMap<>();

  /// @param level as in `BEGIN ISOLATION LEVEL`
  TableSession(String level, boolean colocated) {
    this.colocated = colocated;
    this.level = level;
    this.table = "uncontended_" + level.replace(' ', '_');
  }

  @Override
  public String name() {
    return "SQL " + level;
  }

  @Override
  public void setUp(HalcyonClient router) {
    // Key blocks would put these few rows on one shard.
    router
        .sql()
        .update(
            "CREATE TABLE IF NOT EXISTS %s (id int PRIMARY KEY, n bigint) WITH (%s)"
                .formatted(
                    table,
                    colocated ? "placement = colocated" : "placement = spread, key_blocks = off"));
    router
        .sql()
        .update(
            "INSERT INTO %s SELECT generate_series(0, %d), 0 ON CONFLICT DO NOTHING"
                .formatted(table, KEYS - 1));
  }

  /// A failure closes the connection, which rolls the transaction back.
  @Override
  public void transact(HalcyonClient router, Shape shape, int first) {
    SqlSession kept = idle.remove(router);
    SqlSession sql = kept == null || kept.isClosed() ? router.sql().open() : kept;
    try {
      sql.update("BEGIN ISOLATION LEVEL " + level);
      statements(sql, shape, first);
      sql.update("COMMIT");
      idle.put(router, sql);
    } finally {
      if (!idle.containsKey(router)) {
        sql.close();
      }
    }
  }

  private void statements(SqlSession sql, Shape shape, int first) {
    String update = "UPDATE " + table + " SET n = n + 1 WHERE ";
    int last = first + SEVERAL - 1;
    switch (shape) {
      case ONE_SHARD -> {
        sql.query("SELECT n FROM " + table + " WHERE id = $1", first);
        sql.update(update + "id = $1", first);
      }
      case SEVERAL_SHARDS -> {
        sql.update(update + "id IN ($1, $2, $3)", first, first + 1, first + 2);
        sql.update("DELETE FROM " + table + " WHERE id = $1", last);
        sql.update("INSERT INTO " + table + " VALUES ($1, 0)", last);
      }
      case SCAN -> {
        sql.query("SELECT sum(n) FROM " + table);
        sql.update(update + "id BETWEEN $1 AND $2", first, last);
      }
    }
  }

  @Override
  public void close() {
    idle.values().forEach(SqlSession::close);
    idle.clear();
  }
}
