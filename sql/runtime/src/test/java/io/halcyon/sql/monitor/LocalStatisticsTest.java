package io.halcyon.sql.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.monitor.StatisticsSource.Scope;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LocalStatisticsTest {
  private final LocalStatistics statistics = new LocalStatistics(SystemClock.INSTANCE);

  private void ran(String sql, long nanos) {
    Counters counters = statistics.statement("ada", 0, 1, StatementText.of(sql));
    counters.add(Counter.NANOS, nanos);
    counters.add(Counter.CALLS, 1);
  }

  private List<String> texts() {
    return statistics.report(Scope.STATEMENTS, 0).statements().values().stream()
        .map(StatisticsReport.Statement::text)
        .toList();
  }

  @Test
  void aFloodOfStatementsIsBoundedAndSparesTheCostlyOne() {
    ran("select costly", 1_000_000_000);
    IntStream.range(0, 3 * StatementTable.ENTRIES_MAX).forEach(i -> ran("select c" + i, 1_000));
    assertThat(texts())
        .hasSizeLessThanOrEqualTo(StatementTable.ENTRIES_MAX)
        .contains("select costly");

    String columns = (", " + "c".repeat(60)).repeat(200);
    IntStream.range(0, 700).forEach(i -> ran("select c" + i + columns, 1_000));
    assertThat(texts().stream().mapToInt(String::length).sum())
        .isLessThanOrEqualTo(StatementTable.CHARS_MAX);
    assertThat(statistics.report(Scope.STATEMENTS, 0).evictions()).isPositive();
  }

  @Test
  void concurrentExecutionsAreAllCounted() {
    IntStream.rangeClosed(1, 20_000).parallel().forEach(i -> ran("select " + i, i));

    Counters counters = statistics.statement("ada", 0, 1, StatementText.of("select 0"));
    assertThat(counters.get(Counter.CALLS)).isEqualTo(20_000);
    assertThat(counters.get(Counter.NANOS)).isEqualTo(200_010_000);
  }

  @Test
  void droppedObjectsAndDatabasesAreForgotten() {
    for (int id = 10; id < 2_000; id++) {
      Objects.requireNonNull(statistics.database(1 + id % 2)).addRows(id, Counter.INSERTED, 1);
    }

    statistics.prune(() -> id -> id == 1 || id == 10);

    assertThat(statistics.report(Scope.OBJECTS, 0).objects())
        .containsOnlyKeys(new ObjectKey(1, 0), new ObjectKey(1, 10));
  }
}
