package io.halcyon.bench.tenants;

import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.cluster.Waits;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;

/// The short statements of the quiet tenant. Each kind has one session.
enum Neighbour {
  /// Needs only the router.
  CONSTANT,
  READ,
  UPDATE;

  private static final int ROWS = 1_000;
  private static final Duration PAUSE = Duration.ofMillis(10);

  static void load(Sql sql) throws SQLException {
    sql.execute("CREATE TABLE small (id int PRIMARY KEY, n int NOT NULL)");
    sql.execute("INSERT INTO small SELECT g, 0 FROM generate_series(0, %d) g".formatted(2 * ROWS));
  }

  /// Repeats the statement until a deadline, and returns its latencies in nanoseconds.
  ///
  /// @param paced whether to pause after each statement
  Histogram run(Sql sql, long deadlineNanos, boolean paced)
      throws SQLException, InterruptedException {
    Histogram nanos = new Histogram(3);
    for (long i = 0; System.nanoTime() - deadlineNanos < 0; i++) {
      long id = i % ROWS;
      long start = System.nanoTime();
      switch (this) {
        case CONSTANT -> sql.expect("SELECT ?::bigint", List.of(id), id);
        case READ -> sql.expect("SELECT id, n FROM small WHERE id = ?", List.of(id, 0L), id);
        case UPDATE -> sql.change("UPDATE small SET n = n + 1 WHERE id = " + (ROWS + id), 1);
      }
      nanos.recordValue(System.nanoTime() - start);
      if (paced) {
        Waits.elapse(PAUSE);
      }
    }
    return nanos;
  }
}
