package io.halcyon.sql.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.engine.catalog.CatalogChanges.Kind;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Schedules of the lease simulation that its random faults rarely produce. Each is safe, and its
/// mutant misses a change.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LeaseRacesTest {
  /// One router serves sessions, and another runs DDL.
  private static final class Race {
    final LeaseSimulation simulation;
    final SimulatedRouter reader;
    final SimulatedRouter changer;
    final int first;
    final int second;

    Race(LeaseMutation mutation) {
      simulation = new LeaseSimulation(0, mutation);
      reader = new SimulatedRouter(simulation);
      changer = new SimulatedRouter(simulation);
      first = simulation.changes.databases.getFirst();
      second = simulation.changes.databases.getLast();
    }

    void sleep(int millis) {
      simulation.control.sleep(Duration.ofMillis(millis));
    }

    CatalogFence raisedFence() {
      var fence =
          new CatalogFence(
              changer.connection.storage,
              changer.leases,
              changer.host,
              DatabaseClasses.ofDatabase(first));
      fence.raiseAndAwaitLeases(Duration.ZERO);
      return fence;
    }

    LeaseHistory run(Consumer<Race> schedule) {
      simulation.threads.run(
          simulation.control,
          () -> {
            schedule.accept(this);
            sleep(5_000);
          });
      return simulation.history;
    }
  }

  private static void check(LeaseMutation mutation, Consumer<Race> schedule) {
    LeaseHistory safe = new Race(LeaseMutation.NONE).run(schedule);
    assertThat(safe.changes).hasSize(1);
    assertThat(safe.uses).anyMatch(use -> use.version() == safe.changes.getFirst().version());

    assertThatThrownBy(() -> new Race(mutation).run(schedule))
        .hasMessageStartingWith("a change was missed");
  }

  @Test
  void aLeaseThatIsWrittenAfterThePollSeesTheFence() {
    check(
        LeaseMutation.RENEWS_FENCED_CLASS,
        race -> {
          race.reader.connection.stallNext.put(CatalogIndex.LEASES, Duration.ofMillis(300));
          race.changer.connection.stallNext.put(CatalogIndex.VERSION, Duration.ofMillis(500));
          race.reader.keepReading(race.first);
          race.sleep(100);
          race.changer.change(race.first, Kind.SCHEMA, false);
        });
  }

  @Test
  void aLateWriteOfALeaseDoesNotDropAClassThatWasAddedSince() {
    check(
        LeaseMutation.LATE_LEASE_WRITE,
        race -> {
          race.reader.connection.loseNext.put(CatalogIndex.LEASES, Duration.ofMillis(500));
          race.reader.keepReading(race.first);
          race.sleep(50);
          race.reader.keepReading(race.second);
          race.sleep(550);
          race.changer.change(race.second, Kind.SCHEMA, false);
        });
  }

  @Test
  void aLateRenewalOfAFenceDoesNotDropAClassThatWasAddedSince() {
    check(
        LeaseMutation.LATE_FENCE_WRITE,
        race -> {
          try (CatalogFence fence = race.raisedFence()) {
            race.changer.connection.loseNext.put(CatalogIndex.FENCES, Duration.ofMillis(300));
            assertThatThrownBy(fence::renew).isInstanceOf(HalcyonException.class);
            commitWhileAReaderArrives(race, fence, race.second);
          }
        });
  }

  @Test
  void aLateRemovalOfAFenceDoesNotRemoveTheNextOne() {
    check(
        LeaseMutation.REUSES_FENCE_KEY,
        race -> {
          try (CatalogFence fence = race.raisedFence()) {
            race.changer.connection.loseNext.put(CatalogIndex.FENCES, Duration.ofMillis(300));
            fence.remove();
            commitWhileAReaderArrives(race, fence, race.second);
          }
        });
  }

  private static void commitWhileAReaderArrives(Race race, CatalogFence fence, int database) {
    race.changer.connection.stallNext.put(CatalogIndex.VERSION, Duration.ofMillis(800));
    var _ =
        race.reader.host.start(() -> {
          race.reader.host.sleep(Duration.ofMillis(500));
          race.reader.keepReading(database);
        });
    race.changer.editAndCommit(fence, race.first, Kind.ROLE, false);
  }
}
