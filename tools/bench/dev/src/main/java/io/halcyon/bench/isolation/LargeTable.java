package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.cluster.Waits;
import java.sql.SQLException;
import java.util.List;

/// A table with a secondary index whose rows one statement inserts, updates or deletes, and the
/// contents that it must have afterwards.
///
/// Row 0 is always there, so that an INSERT is a transaction and not a bulk load of an empty table.
final class LargeTable {
  /// The statements, in the order in which they run.
  enum Dml {
    INSERT,
    UPDATE,
    DELETE
  }

  /// The times of a statement and of the first read after it.
  record Timing(double statementSeconds, double readSeconds) {
    double seconds() {
      return statementSeconds + readSeconds;
    }

    String detail() {
      return Report.number(statementSeconds) + " + " + Report.number(readSeconds) + " s";
    }
  }

  /// The indexed column of row `id` is `id * STRIDE % rows`, which scatters the index entries.
  private static final long STRIDE = 7_919;

  private static final long INDEX_CHECK_MAX = 1_000;

  private final Sql sql;
  private final String name;
  private final long rows;
  private long present;
  private long updates;

  LargeTable(Sql sql, String name, long rows) {
    this.sql = sql;
    this.name = name;
    this.rows = rows;
  }

  /// @param filled whether to bulk-load the rows, in place of a measured INSERT
  void create(boolean filled) throws SQLException {
    sql.execute("CREATE TABLE " + name + " (id bigint PRIMARY KEY, k bigint NOT NULL, note text)");
    present = filled ? rows : 0;
    sql.change(insert(0, present), present + 1);
    sql.execute("CREATE INDEX ON " + name + " (k)");
  }

  void drop() throws SQLException {
    sql.execute("DROP TABLE " + name);
  }

  Timing run(Dml dml) throws SQLException {
    long start = System.nanoTime();
    switch (dml) {
      case INSERT -> {
        sql.change(insert(1, rows), rows);
        present = rows;
      }
      case UPDATE -> {
        sql.change("UPDATE " + name + " SET k = k + 1 WHERE id > 0", rows);
        updates++;
      }
      case DELETE -> {
        sql.change("DELETE FROM " + name + " WHERE id > 0", rows);
        present = 0;
      }
    }
    double statementSeconds = Waits.secondsSince(start);
    List<Long> expected = countAndSum(Long.MAX_VALUE);
    start = System.nanoTime();
    sql.expect("SELECT count(note), sum(k) FROM " + name, expected);
    Timing timing = new Timing(statementSeconds, Waits.secondsSince(start));
    sql.expect(
        "SELECT count(*), sum(k) FROM " + name + " WHERE k BETWEEN 0 AND " + INDEX_CHECK_MAX,
        countAndSum(INDEX_CHECK_MAX));
    return timing;
  }

  private String insert(long first, long last) {
    return "INSERT INTO %s SELECT g, g::bigint * %d %% %d, 'row ' || g FROM generate_series(%d, %d) g"
        .formatted(name, STRIDE, rows, first, last);
  }

  private List<Long> countAndSum(long max) {
    long count = 1;
    long sum = 0;
    for (long id = 1; id <= present; id++) {
      long k = id * STRIDE % rows + updates;
      if (k <= max) {
        count++;
        sum += k;
      }
    }
    return List.of(count, sum);
  }
}
