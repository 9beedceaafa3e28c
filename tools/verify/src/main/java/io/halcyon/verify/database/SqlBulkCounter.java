package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// A bulk counter in an indexed column. A row holds `counter * ROWS + id`, which spreads the index
/// entries over all shards.
final class SqlBulkCounter implements BulkCounter {
  /// More than one page of validation and of intent resolution on each of three shards.
  private static final int ROWS = 7_500;

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// The subqueries read the two ends of the index, where a stale entry would be.
  private static final String SUMMARY =
      """
      SELECT count(*), min(v - id), max(v - id),
        (SELECT v FROM @bulk ORDER BY v LIMIT 1), (SELECT v FROM @bulk ORDER BY v DESC LIMIT 1)
      FROM @bulk
      """;

  private final SqlClient sql;
  private final SqlSchema schema;

  SqlBulkCounter(SqlClient sql, SqlSchema schema) {
    this.sql = sql.with(SqlOptions.DEFAULT.withStatementTimeout(TIMEOUT));
    this.schema = schema;
  }

  @Override
  public void create() {
    List.of(
            "CREATE TABLE IF NOT EXISTS @bulk (id bigint PRIMARY KEY, v bigint NOT NULL)",
            "CREATE INDEX IF NOT EXISTS bulk_by_value ON @bulk (v)",
            "INSERT INTO @bulk SELECT i, i FROM generate_series(0, %s) i ON CONFLICT DO NOTHING"
                .formatted(ROWS - 1))
        .forEach(statement -> translated(() -> sql.update(schema.in(statement))));
  }

  @Override
  public long increment() {
    return translated(() -> {
      try (SqlSession session = sql.open()) {
        session.update("BEGIN");
        session.update(schema.in("UPDATE @bulk SET v = v + " + ROWS));
        long value = agreed(session.query(schema.in(SUMMARY)).getFirst());
        session.update("COMMIT");
        return value;
      }
    });
  }

  @Override
  public long readAll() {
    return agreed(translated(() -> sql.query(schema.in(SUMMARY))).getFirst());
  }

  @Override
  public long readOne(int choice) {
    long id = choice % ROWS;
    List<SqlRow> rows =
        translated(() -> sql.query(schema.in("SELECT v FROM @bulk WHERE id = $1"), id));
    if (rows.size() != 1) {
      throw new WrongAnswerException("the bulk table has " + rows.size() + " rows with ID " + id);
    }
    return rows.getFirst().getLong(0) / ROWS;
  }

  private static long agreed(SqlRow summary) {
    if (summary.getLong(0) != ROWS) {
      throw new WrongAnswerException(
          "the bulk table has " + summary.getLong(0) + " rows, expected " + ROWS);
    }
    List<Long> values =
        IntStream.rangeClosed(1, 4).mapToObj(i -> summary.getLong(i) / ROWS).toList();
    if (Set.copyOf(values).size() != 1) {
      throw new WrongAnswerException(
          "a bulk update is partly visible; minimum and maximum of the table and the index: "
              + values);
    }
    return values.getFirst();
  }
}
