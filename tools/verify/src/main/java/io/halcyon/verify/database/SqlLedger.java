package io.halcyon.verify.database;

import static io.halcyon.verify.database.SqlFailures.translated;

import io.halcyon.checker.workloads.LedgerState;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlRow;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// A ledger whose subscriber is another database of the same cluster, so that each fault affects
/// both ends. That database, the publication, the subscription and its slot have the schema's name.
final class SqlLedger implements Ledger {
  private static final List<String> TABLES =
      List.of(
          "CREATE TABLE IF NOT EXISTS @head (id int PRIMARY KEY, n bigint NOT NULL)",
          "CREATE TABLE IF NOT EXISTS @journal (n bigint NOT NULL)",
          "CREATE TABLE IF NOT EXISTS @cell (id bigint PRIMARY KEY, n bigint NOT NULL)",
          "CREATE TABLE IF NOT EXISTS @recent (n bigint PRIMARY KEY)");

  private static final String STATE =
      """
      SELECT coalesce((SELECT n FROM @head), 0), count(*), count(DISTINCT n), coalesce(max(n), 0),
        ARRAY(SELECT c.n FROM @cell c ORDER BY 1), ARRAY(SELECT r.n FROM @recent r ORDER BY 1)
      FROM @journal
      """;

  private final SqlClient publisher;
  private final SqlClient subscriber;
  private final SqlSchema schema;
  private final String name;

  SqlLedger(SqlClient publisher, SqlSchema schema) {
    this.publisher = publisher;
    this.schema = schema;
    this.name = schema.name();
    this.subscriber =
        publisher.with(
            ClientDatabase.SERIALIZABLE.in(name).withStatementTimeout(Duration.ofMinutes(1)));
  }

  @Override
  public void create() {
    setUp(() -> {
      if (!hasDatabase()) {
        publisher.update("CREATE DATABASE " + name);
      }
      for (SqlClient side : List.of(publisher, subscriber)) {
        side.update("CREATE SCHEMA IF NOT EXISTS " + name);
        TABLES.forEach(table -> side.update(schema.in(table)));
      }
      if (publisher.query("SELECT 1 FROM pg_publication WHERE pubname = $1", name).isEmpty()) {
        publisher.update(
            schema.in("CREATE PUBLICATION " + name + " FOR TABLE @head, @journal, @cell, @recent"));
      }
    });
  }

  @Override
  public boolean subscribe() {
    setUp(() -> {
      if (status("state").isEmpty()) {
        dropSlot(); // of an interrupted attempt
        String source = "dbname=halcyon " + Objects.requireNonNull(schema.source());
        subscriber.update(
            "CREATE SUBSCRIPTION %s CONNECTION '%s' PUBLICATION %s"
                .formatted(name, source.replace("'", "''"), name));
      }
    });
    String unready =
        "SELECT 1 FROM halcyon_subscription_tables WHERE subname = $1 AND state <> 'ready'";
    return hasApplied("0/1") && translated(() -> publisher.query(unready, name)).isEmpty();
  }

  /// A refusal here, such as a wrong address or a missing privilege, is no anomaly of the database.
  private static void setUp(Runnable statements) {
    try {
      statements.run();
    } catch (SqlException e) {
      throw SqlFailures.failure(e.sqlState(), e.text())
          .<RuntimeException>map(failure -> new HalcyonException(failure, e))
          .orElseGet(() ->
              new IllegalStateException("the subscription cannot be set up: " + e.getMessage(), e));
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
  public LedgerState publisher() {
    return state(publisher);
  }

  @Override
  public LedgerState subscriber() {
    return state(subscriber);
  }

  private LedgerState state(SqlClient side) {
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
  public boolean hasApplied(String position) {
    String columns = "state, error, coalesce(applied_lsn >= '%s', false)".formatted(position);
    SqlRow status = translated(() -> status(columns)).getFirst();
    if ("stopped".equals(status.getString(0))) {
      throw new WrongAnswerException("the subscription has stopped: " + status.getString(1));
    }
    return status.getBoolean(2);
  }

  private List<SqlRow> status(String columns) {
    return publisher.query(
        "SELECT " + columns + " FROM halcyon_subscriptions WHERE subname = $1", name);
  }

  /// Drops everything but the publisher's schema.
  void remove() {
    if (hasDatabase()) {
      subscriber.update("DROP SUBSCRIPTION IF EXISTS " + name);
      publisher.update("DROP DATABASE " + name + " WITH (FORCE)");
      dropSlot();
      publisher.update("DROP PUBLICATION IF EXISTS " + name);
    }
  }

  private boolean hasDatabase() {
    return !publisher.query("SELECT 1 FROM pg_database WHERE datname = $1", name).isEmpty();
  }

  private void dropSlot() {
    publisher.update(
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = $1",
        name);
  }
}
