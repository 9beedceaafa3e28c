package io.halcyon.router.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.store.StoredBytes;
import io.halcyon.sql.monitor.Usage;
import io.halcyon.sql.monitor.UsageTable.Interval;
import io.halcyon.sql.monitor.Work;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The series of a thousand databases.
class TenantMetricsTest {
  private static final int FIRST = 20_000;
  private static final int COUNT = 1_000;
  private static final CatalogSnapshot CATALOG =
      new CatalogSnapshot(
          1,
          IntStream.range(FIRST, FIRST + COUNT)
              .<Descriptor>mapToObj(id -> DatabaseDescriptor.of(id, "shop" + id))
              .toList());

  private final RouterMetrics router = new RouterMetrics();

  @AfterEach
  void close() {
    router.close();
  }

  private static Map<Tenant, Interval> sample(IntToLongFunction rowsRead) {
    Map<Tenant, Interval> sample = new HashMap<>();
    for (int id = FIRST; id < FIRST + COUNT; id++) {
      Work work = new Work(0, 0, 0, rowsRead.applyAsLong(id), 0, 0);
      sample.put(new Tenant(id, 0), new Interval(work, Usage.Space.NONE));
    }
    return sample;
  }

  /// Returns a metric's values by their `database` label.
  private Map<String, Double> scraped(String name) {
    return router
        .scrape()
        .lines()
        .filter(line -> line.startsWith("halcyon_router_tenant_" + name + "{"))
        .collect(
            Collectors.toMap(
                line -> line.replaceAll(".*database=\"(\\w*)\".*", "$1"),
                line -> Double.valueOf(line.substring(line.lastIndexOf(' ')))));
  }

  @Test
  void whileTheLargestChangeNoCounterFallsAndTheIncreasesAddUp() {
    TenantMetrics metrics = router.tenants(true);
    Map<String, Double> before = Map.of();
    for (int round = 0; round < 60; round++) {
      int noisy = FIRST + 7 * round;
      metrics.add(sample(id -> id == noisy ? 10_001 : 1), CATALOG);

      Map<String, Double> now = scraped("rows_read_total");
      assertThat(now).hasSize(TopTenants.COUNT + 1).containsKeys("", "shop" + noisy);
      double increases = 0;
      for (Map.Entry<String, Double> series : now.entrySet()) {
        double increase = series.getValue() - before.getOrDefault(series.getKey(), 0.0);
        assertThat(increase).isPositive();
        increases += increase;
      }
      assertThat(increases).isEqualTo(COUNT + 10_000);
      before = now;
    }
  }

  @Test
  void similarTenantsKeepTheirSeriesAndDroppedOnesLoseThem() {
    TenantMetrics metrics = router.tenants(true);
    metrics.add(sample(id -> id < FIRST + 20 ? 100 : 0), CATALOG);
    var first = scraped("rows_read_total").keySet();
    for (int round = 0; round < 30; round++) {
      int shift = round;
      metrics.add(sample(id -> id < FIRST + 20 ? 100 + (id + shift) % 20 : 0), CATALOG);
      assertThat(scraped("rows_read_total").keySet()).isEqualTo(first);
    }

    metrics.add(sample(_ -> 1), new CatalogSnapshot(2, List.of()));
    assertThat(scraped("rows_read_total")).containsOnlyKeys("");
  }

  @Test
  void withoutNamesTheLabelsAreOids() {
    TenantMetrics metrics = router.tenants(false);
    metrics.add(sample(id -> id == FIRST ? 5 : 0), CATALOG);
    Map<Integer, Long> bytes = new HashMap<>();
    IntStream.range(0, COUNT).forEach(i -> bytes.put(FIRST + i, i < 10 ? 100L : 1));
    metrics.setStored(new StoredBytes(bytes, Map.of()), CATALOG);

    assertThat(scraped("rows_read_total")).isEqualTo(Map.of("20000", 5.0, "", 0.0));
    assertThat(scraped("stored_bytes"))
        .hasSize(11)
        .containsEntry("20009", 100.0)
        .containsEntry("", 990.0);
    assertThat(router.scrape()).doesNotContain("shop");
  }
}
