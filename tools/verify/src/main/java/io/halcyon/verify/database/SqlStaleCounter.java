package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.runTranslated;
import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A counter in a few indexed rows on all shards, read with bounded staleness. A row holds
/// `counter*ROWS + id`.
final class SqlStaleCounter implements BulkCounter {
  private static final int ROWS = 16;

  /// A pushed-down aggregate, an index scan and a point read, which must share one snapshot.
  private static final String SUMMARY =
      """
      SELECT count(*), min(v), max(v),
        (SELECT v FROM @stale ORDER BY v LIMIT 1), (SELECT v FROM @stale WHERE id = 1)
      FROM @stale
      """;

  private final SqlClient sql;
  private final SqlSchema schema;

  /// Increments have the setting too, and must not be affected by it.
  SqlStaleCounter(SqlClient sql, SqlSchema schema, Duration bound) {
    this.sql =
        sql.with(
            SqlOptions.DEFAULT
                .withStatementTimeout(Duration.ofSeconds(10))
                .with("halcyon.max_staleness", Long.toString(bound.toMillis())));
    this.schema = schema;
  }

  /// The index comes last: no snapshot is older than the schema, so none lacks the rows.
  @Override
  public void create() {
    runTranslated(
        () -> schema.createTable(sql, "stale", "(id bigint PRIMARY KEY, v bigint NOT NULL)"));
    List.of(
            "INSERT INTO @stale SELECT i, i FROM generate_series(0, %s) i ON CONFLICT DO NOTHING"
                .formatted(ROWS - 1),
            "CREATE INDEX IF NOT EXISTS stale_by_value ON @stale (v)")
        .forEach(statement -> translated(() -> sql.update(schema.in(statement))));
  }

  @Override
  public long increment() {
    return agreed(
        query("UPDATE @stale SET v = v + " + ROWS + " RETURNING v").stream()
            .map(row -> row.getLong(0)));
  }

  @Override
  public long readAll() {
    SqlRow summary = query(SUMMARY).getFirst();
    if (summary.getLong(0) != ROWS) {
      throw new WrongAnswerException(
          "a stale read found " + summary.getLong(0) + " rows, expected " + ROWS);
    }
    return agreed(IntStream.rangeClosed(1, 4).mapToObj(summary::getLong));
  }

  @Override
  public long readOne(int choice) {
    return agreed(
        query("SELECT v FROM @stale WHERE id = $1", choice % ROWS).stream()
            .map(row -> row.getLong(0)));
  }

  private List<SqlRow> query(String statement, Object... parameters) {
    return translated(() -> sql.query(schema.in(statement), parameters));
  }

  private static long agreed(Stream<Long> values) {
    List<Long> counters = values.map(value -> value / ROWS).distinct().toList();
    if (counters.size() != 1) {
      throw new WrongAnswerException("one snapshot must show one counter, but shows " + counters);
    }
    return counters.getFirst();
  }
}
