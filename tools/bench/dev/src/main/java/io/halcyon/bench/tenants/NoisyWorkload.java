package io.halcyon.bench.tenants;

import io.halcyon.bench.cluster.Sql;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The statement that each session of the noisy tenant repeats. Its result is checked.
enum NoisyWorkload {
  /// An aggregate that the shard evaluates.
  SCAN,
  /// The same aggregate, which the router evaluates.
  ROUTER_SCAN,
  INSERT,
  UPDATE,
  COPY;

  private static final int MD5_CHARS = 32;
  private static final String VALUE = "0123456789abcdef".repeat(4);

  /// Creates the table `big`, with a slice of `rows` rows for each session, and the table `sink`.
  static void load(Sql sql, int sessions, int rows) throws SQLException {
    sql.execute(
        """
        CREATE TABLE big (id int PRIMARY KEY, n int NOT NULL, v text NOT NULL);
        INSERT INTO big SELECT g, 0, repeat(md5(g::text), 2) FROM generate_series(0, %d) g\
        """
            .formatted(sessions * rows - 1));
    sql.execute("CREATE TABLE sink (id bigserial PRIMARY KEY, n int NOT NULL, v text NOT NULL)");
    sql.execute("ANALYZE");
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Runs the statement once, and returns how many rows it has read or written.
  long run(Sql sql, int session, int sessions, int rows) throws SQLException, IOException {
    String slice = "id >= %d AND id < %d".formatted(session * rows, (session + 1) * rows);
    long all = (long) sessions * rows;
    switch (this) {
      case SCAN -> sql.expect("SELECT sum(length(md5(v))) FROM big", List.of(MD5_CHARS * all));
      case ROUTER_SCAN ->
          sql.expect(
              "SELECT sum(length(md5(v))) FROM (SELECT v FROM big OFFSET 0) s",
              List.of(MD5_CHARS * all));
      case INSERT ->
          sql.change("INSERT INTO sink (n, v) SELECT n, v FROM big WHERE " + slice, rows);
      case UPDATE -> sql.change("UPDATE big SET n = n + 1 WHERE " + slice, rows);
      case COPY ->
          sql.copy(
              "COPY sink (n, v) FROM STDIN",
              IntStream.range(0, rows)
                  .mapToObj(n -> n + "\t" + VALUE + "\n")
                  .collect(Collectors.joining()),
              rows);
    }
    return this == SCAN || this == ROUTER_SCAN ? all : rows;
  }
}
