package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.runTranslated;
import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A bulk counter in an indexed column. A row holds `counter * IDS + id`, which spreads the index
/// entries over all shards. Every fifth id has no row, and the counter decides which, so each
/// increment also inserts and deletes rows.
final class SqlBulkCounter implements BulkCounter {
  /// An increment prepares several intent batches on each of three shards.
  private static final int IDS = 7_500;

  private static final int GAP_EVERY = 5;
  private static final int ROWS = IDS - IDS / GAP_EVERY;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// The subqueries read the index: its two ends, where a stale entry would be, and its size.
  private static final String SUMMARY =
      """
      SELECT min(v - id), max(v - id),
        (SELECT v FROM @bulk ORDER BY v LIMIT 1), (SELECT v FROM @bulk ORDER BY v DESC LIMIT 1),
        count(*), count(*) FILTER (WHERE (id + v / %s) %% %s <> 0),
        (SELECT count(*) FROM @bulk WHERE v BETWEEN 0 AND 1000000000000)
      FROM @bulk
      """
          .formatted(IDS, GAP_EVERY);

  private final SqlClient sql;
  private final SqlSchema schema;

  SqlBulkCounter(SqlClient sql, SqlSchema schema) {
    this.sql = sql.with(SqlOptions.DEFAULT.withStatementTimeout(TIMEOUT));
    this.schema = schema;
  }

  @Override
  public void create() {
    runTranslated(
        () -> schema.createTable(sql, "bulk", "(id bigint PRIMARY KEY, v bigint NOT NULL)"));
    List.of(
            "CREATE INDEX IF NOT EXISTS bulk_by_value ON @bulk (v)",
            insert(0, "<> 0") + " ON CONFLICT DO NOTHING")
        .forEach(statement -> translated(() -> sql.update(schema.in(statement))));
  }

  /// Returns the statement that inserts the rows whose position in a group of five meets a test.
  private static String insert(long counter, String test) {
    return "INSERT INTO @bulk SELECT i, i + %s FROM generate_series(0::bigint, %s) i WHERE (i + %s) %% %s %s"
        .formatted(counter * IDS, IDS - 1, counter, GAP_EVERY, test);
  }

  @Override
  public long increment() {
    return translated(() -> {
      try (SqlSession session = sql.open()) {
        session.update("BEGIN");
        session.update(schema.in("UPDATE @bulk SET v = v + " + IDS));
        long next =
            session.query(schema.in("SELECT min(v) FROM @bulk")).getFirst().getLong(0) / IDS;
        session.update(
            schema.in("DELETE FROM @bulk WHERE (id + %s) %% %s = 0".formatted(next, GAP_EVERY)));
        session.update(schema.in(insert(next, "= 1")));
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

  /// Reads two neighbours, of which at least one has a row.
  @Override
  public long readOne(int choice) {
    long first = choice % (IDS - 1);
    String query = schema.in("SELECT v FROM @bulk WHERE id IN ($1, $2) ORDER BY id");
    List<Long> found =
        translated(() -> sql.query(query, first, first + 1)).stream()
            .map(row -> row.getLong(0))
            .toList();
    long counter = found.isEmpty() ? 0 : found.getFirst() / IDS;
    List<Long> expected =
        Stream.of(first, first + 1)
            .filter(id -> (id + counter) % GAP_EVERY != 0)
            .map(id -> counter * IDS + id)
            .toList();
    if (!found.equals(expected)) {
      throw new WrongAnswerException(
          "rows %s and %s of the bulk table have the values %s, expected %s"
              .formatted(first, first + 1, found, expected));
    }
    return counter;
  }

  private static long agreed(SqlRow summary) {
    List<Long> counts = IntStream.rangeClosed(4, 6).mapToObj(summary::getLong).toList();
    if (!counts.stream().allMatch(count -> count == ROWS)) {
      throw new WrongAnswerException(
          "the bulk table's rows, those of them that should exist, and its index entries number %s, expected %s each"
              .formatted(counts, ROWS));
    }
    List<Long> values = IntStream.range(0, 4).mapToObj(i -> summary.getLong(i) / IDS).toList();
    if (Set.copyOf(values).size() != 1) {
      throw new WrongAnswerException(
          "a bulk update is partly visible; minimum and maximum of the table and the index: "
              + values);
    }
    return values.getFirst();
  }
}
