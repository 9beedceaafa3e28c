package io.halcyon.sql.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.tenant.Quota;
import io.halcyon.core.tenant.Quotas;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Each pool of the SQL engine, after one tenant has filled it.
class TenantMemoryTest {
  private static final long MIB = 1 << 20;
  private static final Tenant HEAVY = new Tenant(1, 1);
  private static final Tenant LIGHT = new Tenant(2, 2);
  private static final Tenant LIMITED = new Tenant(3, 3);
  private static final Quota QUOTA = new Quota(8 * MIB, "the limit");

  private final ProcessMemory process =
      new ProcessMemory(100 * MIB, 100 * MIB, new SpillSpace(Path.of("none"), 100 * MIB));
  private final PreparedMemory prepared = new PreparedMemory(80 * MIB, process.accounts());
  private Tenant current = Tenant.SYSTEM;

  TenantMemoryTest() {
    process.chargeTenants(
        () -> current,
        new Quotas.Source() {
          @Override
          public long version() {
            return 1;
          }

          @Override
          public Quotas of(Tenant tenant) {
            return tenant.database() == LIMITED.database()
                ? new Quotas(false, QUOTA, Quota.NONE, QUOTA, Quota.NONE)
                : Quotas.NONE;
          }
        });
  }

  private MemoryBudget statement(Tenant tenant, long bytes) {
    current = tenant;
    MemoryBudget budget = process.statement(() -> false);
    var _ = budget.reserve(bytes);
    return budget;
  }

  private SessionReservation temporary(Tenant tenant, long bytes) {
    current = tenant;
    var reservation = process.newSessionReservation(SessionReservation.Use.TEMPORARY_TABLES);
    reservation.resize(bytes);
    return reservation;
  }

  private SpillSpace space(Tenant tenant) {
    current = tenant;
    return process.space();
  }

  private static long offerAll(OperatorMemory operator) {
    long taken = 0;
    while (operator.offer(MIB)) {
      taken++;
    }
    return taken;
  }

  private static void refused(String sqlState, String message, Runnable work) {
    assertThatThrownBy(work::run)
        .isInstanceOfSatisfying(
            SqlError.class, error -> assertThat(error.sqlState()).isEqualTo(sqlState))
        .hasMessageContaining(message);
  }

  @Test
  void theVictimIsOfTheHeaviestDatabaseAlthoughItsRolesAndStatementsAreSmall() {
    MemoryBudget largest = statement(LIGHT, 20 * MIB);
    List<MemoryBudget> many =
        IntStream.range(0, 14).mapToObj(role -> statement(new Tenant(1, role), 5 * MIB)).toList();

    var _ = largest.reserve(9 * MIB);

    assertThat(largest.revoked()).isFalse();
    assertThat(many).filteredOn(MemoryBudget::revoked).hasSize(2);
  }

  @Test
  void withinADatabaseTheVictimIsOfTheHeaviestRole() {
    MemoryBudget largest = statement(new Tenant(1, 2), 20 * MIB);
    List<MemoryBudget> many =
        IntStream.range(0, 7).mapToObj(_ -> statement(HEAVY, 10 * MIB)).toList();

    var _ = largest.reserve(9 * MIB);

    assertThat(many).filteredOn(MemoryBudget::revoked).hasSize(1);
  }

  @Test
  void theHeavyTenantCancelsNoStatementOfAnother() {
    MemoryBudget light = statement(LIGHT, 30 * MIB);
    SessionReservation tables = temporary(HEAVY, 45 * MIB);
    MemoryBudget heavy = statement(HEAVY, 15 * MIB);

    refused("53200", "out of memory", () -> heavy.reserve(MIB));

    assertThat(light.revoked()).isFalse();
    assertThat(tables.bytes()).isEqualTo(45 * MIB);
  }

  @Test
  void theHeavyTenantSpillsBeforeTheLightOne() {
    OperatorMemory light = statement(LIGHT, 0).operator(_ -> {});
    assertThat(light.offer(20 * MIB)).isTrue();
    OperatorMemory heavy = statement(HEAVY, 0).operator(_ -> {});

    assertThat(offerAll(heavy)).isEqualTo(70);
    assertThat(offerAll(light)).isEqualTo(7);
  }

  @Test
  void temporaryTablesLeaveRoomForOthers() {
    SessionReservation heavy = temporary(HEAVY, 45 * MIB);

    refused("53200", "temporary tables", () -> temporary(HEAVY, MIB));

    assertThat(temporary(LIGHT, 2 * MIB).bytes() + heavy.bytes()).isEqualTo(process.bytes());
  }

  @Test
  void cachedTablesLeaveRoomForOthers() {
    MemoryReservation heavy = process.newTableCacheReservation(HEAVY);

    assertThat(heavy.tryGrow(22 * MIB)).isTrue();
    assertThat(heavy.tryGrow(MIB)).isFalse();
    assertThat(process.newTableCacheReservation(LIGHT).tryGrow(MIB)).isTrue();
  }

  @Test
  void computedValuesAndAggregateStatesLeaveRoomForOthers() {
    long part = ValueLimit.BYTES_MAX / 100;
    MemoryBudget heavy = statement(HEAVY, 0);
    heavy.onAllocated(179 * part);
    assertThat(heavy.overdraw(89 * part)).isTrue();

    refused("53200", "values of expressions", () -> heavy.onAllocated(4 * part));
    assertThat(heavy.overdraw(2 * part)).isFalse();

    MemoryBudget light = statement(LIGHT, 0);
    light.onAllocated(4 * part);
    assertThat(light.overdraw(2 * part)).isTrue();
  }

  @Test
  void spillFilesLeaveRoomForOthers() {
    SpillSpace heavy = space(HEAVY);
    heavy.reserve(90 * MIB);

    refused("53100", "disk space", () -> heavy.reserve(MIB));

    space(LIGHT).reserve(5 * MIB);
    assertThat(heavy.bytes()).isEqualTo(95 * MIB);
  }

  @Test
  void preparedStatementsReplayLogsAndRoutinesLeaveRoomForOthers() {
    PreparedMemory heavy = prepared.of(HEAVY);
    PreparedMemory light = prepared.of(LIGHT);
    MemoryReservation statements = heavy.newReservation();

    assertThat(heavy.tryResize(statements, 72 * MIB)).isTrue();
    assertThat(heavy.tryResize(statements, 73 * MIB)).isFalse();
    assertThat(light.tryResize(light.newReservation(), 4 * MIB)).isTrue();
    for (Function<PreparedMemory, MemoryPool> pool :
        List.<Function<PreparedMemory, MemoryPool>>of(
            PreparedMemory::replayPool, PreparedMemory::cachePool)) {
      long twentieth = pool.apply(heavy).bytesMax() / 20;
      assertThat(pool.apply(heavy).tryReserve(18 * twentieth)).isTrue();
      assertThat(pool.apply(heavy).tryReserve(twentieth)).isFalse();
      assertThat(pool.apply(light).tryReserve(twentieth)).isTrue();
    }
  }

  @Test
  void aLimitCoversAllPoolsAndLeavesSmallStatementsWorking() {
    SessionReservation tables = temporary(LIMITED, 4 * MIB);
    PreparedMemory session = prepared.of(new Tenant(LIMITED.database(), 4));
    MemoryReservation statements = session.newReservation();
    session.resize(statements, 4 * MIB, PreparedMemory.Use.STATEMENTS);
    MemoryBudget small = statement(LIMITED, 1000);
    small.onAllocated(1000);

    refused("53200", "exceeds the limit", () -> small.reserve(MIB));
    refused("53200", "exceeds the limit", () -> small.onAllocated(MIB));
    refused("53200", "exceeds the limit", () -> tables.resize(5 * MIB));
    refused(
        "53200",
        "exceeds the limit",
        () -> session.resize(statements, 5 * MIB, PreparedMemory.Use.STATEMENTS));

    small.close();
    tables.resize(0);
    statements.releaseAll();
    assertThat(process.accounts().all()).allMatch(account -> account.memory().bytes() == 0);
  }

  @Test
  void operatorsThatCanSpillLeaveAQuarterOfALimit() {
    MemoryBudget budget = statement(LIMITED, 0);

    assertThat(offerAll(budget.operator(_ -> {}))).isEqualTo(6);
    assertThat(budget.reserve(2 * MIB)).isEqualTo(2 * MIB);
  }

  @Test
  void aLimitAlsoBoundsCachesOutsideThePools() {
    assertThat(process.cacheBytesMax()).isEqualTo(100 * MIB);
    current = LIMITED;
    assertThat(process.cacheBytesMax()).isEqualTo(2 * MIB);
  }

  @Test
  void optionalWorkLeavesHalfOfALimitOnTemporaryFiles() {
    SpillSpace space = space(LIMITED);
    space.reserve(3 * MIB);

    assertThat(List.of(space.hasSpare(MIB), space.hasSpare(2 * MIB))).containsExactly(true, false);
    refused("53400", "temporary file size exceeds the limit", () -> space.reserve(6 * MIB));
    assertThat(space.bytes()).isEqualTo(3 * MIB);
  }
}
