package io.halcyon.bench.drivers;

import io.halcyon.bench.cluster.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/// The tables and the operations of the comparison. Each operation checks its result, and callers
/// write disjoint rows, so that no transaction conflicts. Thread-safe.
final class DriverWorkloads {
  private static final int ROWS_PER_CALLER = 100;
  private static final int BATCH_ROWS = 10_000;
  private static final String NAME = "twenty letters: abcd";
  private static final String POINT = "SELECT id, amount, name FROM items WHERE id = $1";
  private static final String UPDATE = "UPDATE accounts SET amount = amount + 1 WHERE id = $1";
  private static final String INSERT = "INSERT INTO events VALUES ($1, $2, $3)";

  enum Kind {
    POINT,
    UPDATE,
    TRANSACTION,
    BATCH,
    RESULT
  }

  private final int rows;
  private final AtomicLong events = new AtomicLong();

  /// @param rows the size of the large result
  DriverWorkloads(int rows) {
    this.rows = rows;
  }

  void load(Sql sql, int callers) throws SQLException {
    for (String table : List.of("items", "accounts", "events")) {
      sql.execute("CREATE TABLE " + table + " (id bigint PRIMARY KEY, amount bigint, name text)");
    }
    fill(sql, "items", rows);
    fill(sql, "accounts", callers * ROWS_PER_CALLER);
    sql.execute("ANALYZE");
  }

  private static void fill(Sql sql, String table, int count) throws SQLException {
    sql.change(
        "INSERT INTO %s SELECT g, 2 * g, '%s' FROM generate_series(0, %d) g"
            .formatted(table, NAME, count - 1),
        count);
  }

  /// Runs one operation.
  ///
  /// @param number the caller's number, from 0
  void run(Kind kind, Caller caller, int number, RandomGenerator random) throws SQLException {
    switch (kind) {
      case POINT -> point(caller, random);
      case UPDATE -> update(caller, number, random);
      case TRANSACTION ->
          caller.transact(transaction -> {
            point(transaction, random);
            point(transaction, random);
            update(transaction, number, random);
            update(transaction, number, random);
            long id = events.incrementAndGet();
            check(transaction.update("INSERT INTO events VALUES ($1, $2)", id, id), 1);
          });
      case BATCH -> check(caller.batch(INSERT, newEvents()), BATCH_ROWS);
      case RESULT ->
          check(
              caller.read("SELECT id, amount, name FROM items"),
              3L * rows * (rows - 1) / 2 + (long) rows * NAME.length());
    }
  }

  private void point(Caller caller, RandomGenerator random) throws SQLException {
    long id = random.nextInt(rows);
    check(caller.read(POINT, id), 3 * id + NAME.length());
  }

  private static void update(Caller caller, int number, RandomGenerator random)
      throws SQLException {
    long id = (long) number * ROWS_PER_CALLER + random.nextInt(ROWS_PER_CALLER);
    check(caller.update(UPDATE, id), 1);
  }

  private List<List<Object>> newEvents() {
    long last = events.addAndGet(BATCH_ROWS);
    List<List<Object>> batch = new ArrayList<>(BATCH_ROWS);
    for (long id = last - BATCH_ROWS + 1; id <= last; id++) {
      batch.add(List.of(id, id, NAME));
    }
    return batch;
  }

  private static void check(long actual, long expected) {
    if (actual != expected) {
      throw new IllegalStateException("wrong result: %d, expected %d".formatted(actual, expected));
    }
  }
}
