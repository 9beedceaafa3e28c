package io.halcyon.sql.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.engine.catalog.SimulatedThreads.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// One seeded run of several routers with sessions and DDL in several databases
/// (docs/internals/testing.md#catalog-leases).
final class LeaseSimulation {
  private static final CatalogChanges CHANGES = new CatalogChanges();
  private static final int ROUTERS = 3;
  private static final Duration FAULTS = Duration.ofSeconds(60);

  /// Covers a pause, and then the fence and the lease that a fault has left behind.
  private static final Duration RECOVERY = Duration.ofSeconds(40);

  final SimulatedThreads threads = new SimulatedThreads();
  final LeaseHistory history = new LeaseHistory();
  final CatalogChanges changes = CHANGES;
  final LeaseMutation mutation;
  final RandomGenerator random;
  final SimulatedShard shard;
  final Host control = threads.new Host(0, 1, () -> 0);
  private final List<SimulatedRouter> routers = new ArrayList<>();
  private boolean busy = true;

  LeaseSimulation(long seed, LeaseMutation mutation) {
    this.mutation = mutation;
    this.random = Randomness.seeded(seed);
    this.shard = new SimulatedShard(threads, random, changes.rows);
  }

  int anyDatabase() {
    return pick(changes.databases);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /// @throws AssertionError if a session has missed a change, or the routers do not recover
  void runWithFaults() {
    threads.run(control, this::injectFaultsAndRecover);
  }

  private void injectFaultsAndRecover() {
    shard.faultRate = pick(List.of(0.0, 0.02, 0.1, 0.2));
    shard.delayMaxMicros = pick(List.of(SimulatedShard.FAST_MICROS, 30_000, 200_000));
    while (routers.size() < ROUTERS) {
      routers.add(startRouter());
    }
    int faultGapMillis = pick(List.of(6_000, 30_000));
    while (threads.now().compareTo(FAULTS) < 0) {
      control.sleep(upTo(faultGapMillis));
      injectFault();
    }
    shard.faultRate = 0;
    shard.delayMaxMicros = SimulatedShard.FAST_MICROS;
    busy = false;
    control.sleep(RECOVERY);
    requireLeasesAndDdl();
  }

  private Duration upTo(int millis) {
    return Duration.ofMillis(random.nextInt(millis));
  }

  private SimulatedRouter startRouter() {
    SimulatedRouter router = new SimulatedRouter(this);
    for (int database : changes.databases) {
      router.repeat(
          pick(List.of(100, 300, 3_000)),
          () -> {
            if (busy) {
              var _ = router.transact(database);
            } else {
              router.host.sleep(RECOVERY);
            }
          });
    }
    router.repeat(
        pick(List.of(2_000, 10_000, 20_000)),
        () -> {
          if (busy) {
            CatalogChanges.Kind kind = pick(List.of(CatalogChanges.Kind.values()));
            router.change(anyDatabase(), kind, random.nextBoolean());
          }
        });
    return router;
  }

  private void injectFault() {
    int victim = random.nextInt(ROUTERS);
    SimulatedRouter router = routers.get(victim);
    switch (random.nextInt(5)) {
      case 0 -> {
        router.host.crash();
        routers.set(victim, startRouter());
      }
      case 1 -> router.host.pause(upTo(15_000));
      case 2 -> router.leases.markIdle();
      default -> shard.jump(upTo(15_000));
    }
  }

  /// DDL commits on each router, and each then gets a lease of the newest catalog.
  private void requireLeasesAndDdl() {
    for (SimulatedRouter router : routers) {
      Duration begun = threads.now();
      router.change(anyDatabase(), CatalogChanges.Kind.ROLE, false);
      assertThat(threads.now().minus(begun)).isLessThan(SimulatedRouter.LEASE.multipliedBy(2));
    }
    control.sleep(Duration.ofSeconds(3));
    int database = anyDatabase();
    routers.forEach(router -> router.transact(database));
    control.sleep(Duration.ofSeconds(2));
    for (SimulatedRouter router : routers) {
      assertThat(router.leases.current(database))
          .as("a lease after the faults")
          .isNotNull()
          .extracting(CatalogLease::version)
          .isEqualTo(history.changes.getLast().version());
    }
  }
}
