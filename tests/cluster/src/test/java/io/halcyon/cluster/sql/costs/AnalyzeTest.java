package io.halcyon.cluster.sql.costs;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.halcyon.cluster.TestCluster;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `ANALYZE` of a table that the shards sample.
@Tag("release")
class AnalyzeTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static double number(Connection sql, String query) throws SQLException {
    return Double.parseDouble(rows(sql, query).getFirst().replaceAll(".* rows=(\\d+) .*", "$1"));
  }

  private static double distinct(Connection sql, String column) throws SQLException {
    double stored =
        number(
            sql,
            "SELECT n_distinct FROM pg_stats WHERE tablename = 't' AND attname = '" + column + "'");
    return stored < 0 ? -stored * number(sql, "EXPLAIN SELECT * FROM t") : stored;
  }

  @Test
  void aLargeTableIsEstimatedRightAfterItsCommitAndASmallOneIsCounted() throws SQLException {
    try (Connection sql = CLUSTER.connect()) {
      run(
          sql,
          "CREATE TABLE t (name text, line int, id int, day int, kind int, PRIMARY KEY (name, line))");
      // The first row makes the second insert an ordinary transaction, with intents.
      run(sql, "INSERT INTO t VALUES ('', 0, 0, 0, 0)");
      run(
          sql,
          "INSERT INTO t SELECT 'order/' || 1000000 + i / 2, i % 2, i, i / 100, (i % 10 = 0)::int"
              + " FROM generate_series(1, 150000) i");

      run(sql, "ANALYZE t");

      assertThat(number(sql, "EXPLAIN SELECT * FROM t")).isCloseTo(150_000, withinPercentage(5));
      assertThat(number(sql, "EXPLAIN SELECT * FROM t WHERE id < 30000"))
          .isCloseTo(30_000, withinPercentage(15));
      assertThat(number(sql, "EXPLAIN SELECT * FROM t WHERE kind = 1"))
          .isCloseTo(15_000, withinPercentage(15));
      assertThat(distinct(sql, "name")).isCloseTo(75_000, withinPercentage(25));
      assertThat(distinct(sql, "day")).isCloseTo(1_500, withinPercentage(40));

      run(sql, "DELETE FROM t WHERE id > 109999");
      run(sql, "ANALYZE t");

      assertThat(number(sql, "EXPLAIN SELECT * FROM t")).isEqualTo(110_000);
    }
  }
}
