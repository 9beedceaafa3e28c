package io.halcyon.sql.catalog.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.engine.EngineRunner;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The statistics of tables beyond the preloaded bytes are read on use.
class StatisticsCacheTest {
  private final EngineRunner sql = new EngineRunner();
  private final StatisticsCache complete = new StatisticsCache(sql.storage, SystemClock.INSTANCE);
  private final StatisticsCache small = new StatisticsCache(sql.storage, SystemClock.INSTANCE, 1);
  private long last;

  @BeforeEach
  void analyze() {
    for (String table : List.of("a", "b", "c")) {
      sql.run("create table %s as select generate_series(1, 9) n".formatted(table));
    }
    sql.run("analyze");
    last = Long.parseLong(sql.run("select 'c'::regclass::oid").getFirst());
    complete.read();
    small.read();
  }

  @Test
  void thePlannerGetsTheRowCountAtOnceAndTheColumnsLater() {
    TableStatistics first = Objects.requireNonNull(small.of(last));

    assertThat(first.rows()).isEqualTo(9);
    assertThat(first.columns()).isEmpty();
    Eventually.holds(
        "the columns are read", () -> !Objects.requireNonNull(small.of(last)).columns().isEmpty());
  }

  @Test
  void aListingNeverShowsReplacedValues() {
    assertThat(small.awaitOf(last)).usingRecursiveComparison().isEqualTo(complete.of(last));

    sql.run("update c set n = n + 100");
    sql.run("analyze");
    complete.read();
    small.read();

    assertThat(small.awaitOf(last)).usingRecursiveComparison().isEqualTo(complete.of(last));
  }
}
