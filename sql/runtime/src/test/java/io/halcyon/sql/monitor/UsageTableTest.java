package io.halcyon.sql.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.monitor.StatisticsSource.Scope;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UsageTableTest {
  private static final long SECOND = 1_000_000_000;
  private static final Tenant ANN = new Tenant(1, 2);
  private static final Tenant BOB = new Tenant(3, 4);

  private long nanos = SECOND;
  private final LocalStatistics statistics =
      new LocalStatistics(
          new PhysicalClock() {
            @Override
            public long millis() {
              return nanos / 1_000_000;
            }

            @Override
            public long monotonicNanos() {
              return nanos;
            }
          });
  private final UsageTable table = statistics.usage();

  private Map<Tenant, Usage> all() {
    return statistics.report(Scope.USAGE, 0).tenants();
  }

  private Usage of(Tenant tenant) {
    return Objects.requireNonNull(all().get(tenant));
  }

  private Work sampleAfterFiveSeconds(Tenant tenant) {
    nanos += 5 * SECOND;
    return Objects.requireNonNull(table.sample().get(tenant)).work();
  }

  @Test
  void aStatementCountsWhileItRunsAndOnlyOnce() {
    try (var session = table.openSession(ANN)) {
      session.start(nanos);
      assertThat(sampleAfterFiveSeconds(ANN).nanos()).isEqualTo(5 * SECOND);
      nanos += SECOND;
      assertThat(of(ANN).running()).isOne();
      assertThat(of(ANN).total().nanos()).isEqualTo(6 * SECOND);
      assertThat(of(ANN).perMinute().nanos()).isEqualTo(60 * SECOND);
      session.stop(nanos);
    }

    assertThat(sampleAfterFiveSeconds(ANN).nanos()).isEqualTo(SECOND);
    assertThat(of(ANN).running()).isZero();
    assertThat(of(ANN).total().nanos()).isEqualTo(6 * SECOND);
  }

  @Test
  void ratesForgetOldWorkAndDoNotFavourANewTenant() {
    table.of(ANN).read(1_000_000);
    for (int i = 0; i < 4; i++) {
      table.of(ANN).read(50);
      var _ = sampleAfterFiveSeconds(ANN);
    }
    table.of(BOB).read(10);

    assertThat(of(ANN).perMinute().rowsRead()).isEqualTo(600);
    assertThat(of(BOB).perMinute().rowsRead()).isEqualTo(60);
  }

  @Test
  void aResetClearsOneDatabasesTotalsButNotItsSamples() {
    table.of(ANN).wrote(7);
    table.of(BOB).wrote(8);
    var _ = statistics.resetObject(ANN.database(), 0);
    table.of(ANN).wrote(2);

    assertThat(of(ANN).total().rowsWritten()).isEqualTo(2);
    assertThat(of(ANN).resetMillis()).isEqualTo(1_000);
    assertThat(of(BOB).total().rowsWritten()).isEqualTo(8);
    assertThat(sampleAfterFiveSeconds(ANN).rowsWritten()).isEqualTo(9);
  }

  @Test
  void aFloodOfTenantsEvictsIdleOnesWithoutSessions() {
    try (var _ = table.openSession(ANN)) {
      IntStream.range(0, UsageTable.TENANTS_MAX - 2).forEach(i -> table.of(new Tenant(9, i)));
      table.of(BOB).read(1);
      var _ = sampleAfterFiveSeconds(BOB);
      IntStream.range(0, 5_000).forEach(i -> table.of(new Tenant(10, i)).read(1));
      table.of(BOB).read(1);
      var _ = sampleAfterFiveSeconds(BOB);

      assertThat(all()).hasSize(UsageTable.TENANTS_MAX).containsKeys(ANN, BOB, new Tenant(10, 0));
      table.of(new Tenant(11, 1)).read(1);
      assertThat(of(new Tenant(11, 1)).resetMillis()).as("may have been evicted").isPositive();
    }
  }

  @Test
  void droppedRolesAndDatabasesArePruned() {
    Tenant keyValue = new Tenant(0, 0);
    table.of(ANN).read(1);
    table.of(keyValue).read(1);
    IntStream.range(100, 1_100).forEach(i -> table.of(new Tenant(1, i)).read(1));
    IntStream.range(100, 1_100).forEach(i -> table.of(new Tenant(i, 2)).read(1));

    statistics.prune(() -> id -> id == 1 || id == 2);

    assertThat(all()).containsOnlyKeys(ANN, keyValue);
  }

  @Test
  void theClustersOwnWorkIsNotReported() {
    table.of(Tenant.SYSTEM).read(1);
    table.measureSpaceWith(
        () -> Map.of(Tenant.SYSTEM, new Usage.Space(1, 1), BOB, new Usage.Space(2, 3)));

    assertThat(all()).containsOnlyKeys(BOB);
    assertThat(of(BOB).space()).isEqualTo(new Usage.Space(2, 3));
  }
}
