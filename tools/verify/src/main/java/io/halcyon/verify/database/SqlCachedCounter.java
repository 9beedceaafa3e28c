package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A counter in a few indexed rows of a cached table, and in one row of a plain table that changes
/// with them. A cached row holds `counter*ROWS + id`.
final class SqlCachedCounter implements BulkCounter {
  private static final int ROWS = 16;

  private static final List<String> CREATION =
      List.of(
          "CREATE TABLE IF NOT EXISTS @uncached (id bigint PRIMARY KEY, v bigint NOT NULL)",
          "INSERT INTO @uncached VALUES (0, 0) ON CONFLICT DO NOTHING",
          """
          CREATE TABLE IF NOT EXISTS @cached (id bigint PRIMARY KEY, v bigint NOT NULL)
          WITH (cached = on)\
          """,
          "CREATE INDEX IF NOT EXISTS cached_by_value ON @cached (v)",
          "INSERT INTO @cached SELECT i, i FROM generate_series(0, %s) i ON CONFLICT DO NOTHING"
              .formatted(ROWS - 1));

  private static final String INCREMENT =
      """
      WITH plain AS (UPDATE @uncached SET v = v + %1$s WHERE id = 0)
      UPDATE @cached SET v = v + %1$s RETURNING v\
      """
          .formatted(ROWS);

  /// Reads the cache before the request that gives the statement its timestamp.
  private static final String BOTH =
      "SELECT v FROM @cached UNION ALL SELECT v FROM @uncached WHERE id = 0";

  private static final String BY_KEY = "SELECT v FROM @cached WHERE id = $1";
  private static final String BY_INDEX = "SELECT v FROM @cached ORDER BY v LIMIT 1";
  private static final List<String> LEVELS =
      List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE");

  private final SqlClient home;
  private final @Nullable String database;
  private final SqlClient sql;
  private final SqlSchema schema;

  /// The timeout lets an increment wait out the lease of a dead router.
  ///
  /// @param number see {@link Tables#cachedCounter}
  SqlCachedCounter(SqlClient sql, SqlSchema schema, int number) {
    SqlOptions options = SqlOptions.DEFAULT.withStatementTimeout(Duration.ofSeconds(20));
    this.home = sql.with(options);
    this.database = number == 0 ? null : schema.cachedDatabase(number);
    this.sql = database == null ? home : sql.with(options.in(database));
    this.schema = schema;
  }

  @Override
  public void create() {
    if (database != null) {
      String exists = "SELECT 1 FROM pg_database WHERE datname = $1";
      if (translated(() -> home.query(exists, database)).isEmpty()) {
        var _ = translated(() -> home.update("CREATE DATABASE " + database));
      }
      var _ = translated(() -> sql.update("CREATE SCHEMA IF NOT EXISTS " + schema.name()));
    }
    CREATION.forEach(statement -> translated(() -> sql.update(schema.in(statement))));
  }

  @Override
  public long increment() {
    return agreed(query(INCREMENT).stream());
  }

  @Override
  public long readAll() {
    List<SqlRow> rows = query(BOTH);
    if (rows.size() != ROWS + 1) {
      throw new WrongAnswerException(
          "a read found %d rows, expected %d".formatted(rows.size(), ROWS + 1));
    }
    return agreed(rows.stream());
  }

  /// Reads by key or by index, in an autocommit statement or at one of the isolation levels.
  @Override
  public long readOne(int choice) {
    int id = choice % ROWS;
    int way = choice / ROWS % (2 + LEVELS.size());
    if (way >= LEVELS.size()) {
      return agreed((way == LEVELS.size() ? query(BY_KEY, id) : query(BY_INDEX)).stream());
    }
    return translated(() -> {
      try (SqlSession session = sql.open()) {
        session.update("BEGIN ISOLATION LEVEL " + LEVELS.get(way));
        // At READ COMMITTED, two statements may see different counters.
        List<SqlRow> first =
            way == 0 ? List.of() : session.query(schema.in("SELECT v FROM @uncached WHERE id = 0"));
        List<SqlRow> second = session.query(schema.in(BY_KEY), id);
        session.update("COMMIT");
        return agreed(Stream.concat(first.stream(), second.stream()));
      }
    });
  }

  private List<SqlRow> query(String statement, Object... parameters) {
    return translated(() -> sql.query(schema.in(statement), parameters));
  }

  private static long agreed(Stream<SqlRow> rows) {
    List<Long> counters = rows.map(row -> row.getLong(0) / ROWS).distinct().toList();
    if (counters.size() != 1) {
      throw new WrongAnswerException("one snapshot must show one counter, but shows " + counters);
    }
    return counters.getFirst();
  }
}
