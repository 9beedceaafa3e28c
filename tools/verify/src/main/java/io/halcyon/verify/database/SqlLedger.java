package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.checker.workloads.LedgerState;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlRow;
import io.halcyon.core.failure.HalcyonException;
import java.util.Arrays;
import java.util.List;

/// A ledger in a schema's tables. Its publication has the schema's name.
final class SqlLedger implements Ledger {
  private static final String STATE =
      """
      SELECT coalesce((SELECT n FROM @head), 0), count(*), count(DISTINCT n), coalesce(max(n), 0),
        ARRAY(SELECT c.n FROM @cell c ORDER BY 1), ARRAY(SELECT r.n FROM @recent r ORDER BY 1)
      FROM @journal
      """;

  private final SqlClient publisher;
  private final SqlSchema schema;

  SqlLedger(SqlClient publisher, SqlSchema schema) {
    this.publisher = publisher;
    this.schema = schema;
  }

  @Override
  public void create() {
    String name = schema.name();
    setUp(() -> {
      createTables(publisher, schema);
      if (publisher.query("SELECT 1 FROM pg_publication WHERE pubname = $1", name).isEmpty()) {
        publisher.update(
            schema.in("CREATE PUBLICATION " + name + " FOR TABLE @head, @journal, @cell, @recent"));
      }
    });
  }

  static void createTables(SqlClient side, SqlSchema schema) {
    side.update("CREATE SCHEMA IF NOT EXISTS " + schema.name());
    schema.createTable(side, "head", "(id int PRIMARY KEY, n bigint NOT NULL)");
    schema.createTable(side, "journal", "(n bigint NOT NULL)");
    schema.createTable(side, "cell", "(id bigint PRIMARY KEY, n bigint NOT NULL)");
    schema.createTable(side, "recent", "(n bigint PRIMARY KEY)");
  }

  /// A refusal before the first fault, such as for a wrong address or a missing privilege, is no
  /// anomaly of the database.
  static void setUp(Runnable statements) {
    try {
      statements.run();
    } catch (SqlException e) {
      throw SqlFailures.failure(e.sqlState(), e.text())
          .<RuntimeException>map(failure -> new HalcyonException(failure, e))
          .orElseGet(() ->
              new IllegalArgumentException(
                  "the workload subscription cannot be set up: " + e.getMessage(), e));
    }
  }

  @Override
  public long append() {
    return translated(() ->
        publisher.transact(session -> {
          String next =
              "INSERT INTO @head AS h VALUES (0, 1) ON CONFLICT (id) DO UPDATE SET n = h.n + 1 RETURNING n";
          long n = session.query(schema.in(next)).getFirst().getLong(0);
          session.update(schema.in("INSERT INTO @journal VALUES ($1)"), n);
          session.update(
              schema.in("INSERT INTO @cell VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET n = $2"),
              n % LedgerState.WIDTH,
              n);
          session.update(schema.in("INSERT INTO @recent VALUES ($1)"), n);
          session.update(schema.in("DELETE FROM @recent WHERE n = $1"), n - LedgerState.WIDTH);
          return n;
        }));
  }

  @Override
  public LedgerState state() {
    return stateOf(publisher, schema);
  }

  static LedgerState stateOf(SqlClient side, SqlSchema schema) {
    SqlRow row = translated(() -> side.query(schema.in(STATE))).getFirst();
    return new LedgerState(
        row.getLong(0),
        row.getLong(1),
        row.getLong(2),
        row.getLong(3),
        numbers(row, 4),
        numbers(row, 5));
  }

  private static List<Long> numbers(SqlRow row, int column) {
    return Arrays.stream(row.getOptional(column, long[].class).orElseThrow()).boxed().toList();
  }

  @Override
  public String position() {
    return String.valueOf(
        translated(() -> publisher.query("SELECT pg_current_wal_lsn()")).getFirst().getString(0));
  }

  @Override
  public SqlSubscriber subscriber(int number) {
    return new SqlSubscriber(publisher, schema, number);
  }

  /// Drops everything but the publisher's schema.
  void remove() {
    for (int number = 1; subscriber(number).exists(); number++) {
      subscriber(number).remove();
    }
    if (!publisher
        .query("SELECT 1 FROM pg_publication WHERE pubname = $1", schema.name())
        .isEmpty()) {
      publisher.update("DROP PUBLICATION " + schema.name());
    }
  }
}
