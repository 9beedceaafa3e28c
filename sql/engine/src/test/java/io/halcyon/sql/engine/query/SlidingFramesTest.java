package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.engine.EngineRunner;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Tests that aggregates over long sliding frames match those of each frame's rows, and take linear
/// time.
class SlidingFramesTest {
  private static final EngineRunner SQL = new EngineRunner();

  /// Equal numbers differ in scale, which reveals which of them `min` returned.
  private static final String VALUES = "nullif(i * 37 % 101, 7) n, round(i * 37 % 11, i % 3) d";

  @BeforeAll
  static void table() {
    SQL.run(
        "create table t as select i, i % 2 part, i * i / 900 peer, "
            + VALUES
            + " from generate_series(1, 400) i");
  }

  @SeededTest(runs = 60)
  void theyAreThoseOfTheFramesRows(RandomGenerator random) {
    List<String> aggregates =
        List.of(
            "count(n)", "sum(n)", "avg(d)", "min(d)", "max(n::text)", "stddev(n)", "bit_xor(n)");
    String aggregate = aggregates.get(random.nextInt(aggregates.size()));
    String filter = random.nextBoolean() ? "" : " filter (where n % 3 = 0)";
    String frame =
        "%s between %d preceding and %s"
            .formatted(
                List.of("rows", "range", "groups").get(random.nextInt(3)),
                random.nextInt(90),
                List.of("current row", "unbounded following", "40 following", "9 preceding")
                    .get(random.nextInt(4)));
    String over = " over (partition by part order by peer " + frame + ")";
    String rows =
        "select array_agg(i)" + over + " frame, " + aggregate + filter + over + " got from t";

    assertThat(
            SQL.run(
                "select count(*) from ("
                    + rows
                    + ") w where got::text is distinct from "
                    + "(select %s from (select %s from unnest(frame) i) x)::text"
                        .formatted(aggregate + filter, VALUES)))
        .as(rows)
        .containsExactly("0");
  }

  /// Recomputing the sum for each row would take five billion additions.
  @Test
  void whatIsStillToComeIsSummedUpForManyRows() {
    assertThat(
            SQL.run(
                "select sum(s) from (select sum(1.0) over (order by i rows between current row and unbounded following) s"
                    + " from generate_series(1, 100000) i) w"))
        .containsExactly("5000050000.0");
  }
}
