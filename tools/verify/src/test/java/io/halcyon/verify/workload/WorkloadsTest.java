package io.halcyon.verify.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.core.testing.Tier;
import io.halcyon.verify.database.WrongAnswerException;
import io.halcyon.verify.memory.Defect;
import io.halcyon.verify.memory.MemoryDatabase;
import io.halcyon.verify.memory.SeededScheduler;
import io.halcyon.verify.memory.TickingClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Each workload, its clients interleaved by seed, finds the defects that it is there for and
/// accuses no correct database.
@Tag("slow")
class WorkloadsTest {
  private static final int CLIENTS = 5;
  private static final int STEPS = 120;
  private static final long MEMORY = 256L << 20;
  private static final HistoryChecker JUDGE = new HistoryChecker(MEMORY);

  /// What a run came to.
  private record Outcome(WorkloadHistory history, List<Finding> findings, int damaged) {
    Decision decision() {
      return findings.stream().map(Finding::decision).reduce(Decision.VALID, Decision::and);
    }

    String explanation() {
      return String.join("\n", findings.stream().map(Finding::explanation).toList());
    }
  }

  private static Outcome run(WorkloadKind kind, Defect defect, long seed, boolean transactions) {
    return run(kind, defect, seed, transactions, new TickingClock());
  }

  private static Outcome run(
      WorkloadKind kind, Defect defect, long seed, boolean transactions, TickingClock clock) {
    SeededScheduler turns = new SeededScheduler(Randomness.seeded(seed));
    Workload workload = kind.create(new WorkloadContext(10_000, transactions));
    AtomicInteger damaged = new AtomicInteger();
    try (MemoryDatabase database = new MemoryDatabase(defect, seed + 1, turns, transactions)) {
      List<Client> clients = new ArrayList<>();
      for (int number = 0; number <= CLIENTS; number++) {

        clients.add(
            new Client(
                kind.session(database, number),
                Randomness.seeded(seed + 10 + number),
                clock,
                number,
                CLIENTS + 1));
      }
      workload.opening().forEach(step -> insist(step, clients.getFirst()));
      turns.run(
          clients.stream()
              .skip(1)
              .<Runnable>map(client -> () -> loop(workload, client, damaged))
              .toList());
      workload.closing().forEach(step -> insist(step, clients.getFirst()));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    return new Outcome(workload.history(), JUDGE.check(kind, workload.history()), damaged.get());
  }

  private static void loop(Workload workload, Client client, AtomicInteger damaged) {
    for (int i = 0; i < STEPS; i++) {
      try {
        if (workload.step(client) == OperationOutcome.AMBIGUOUS) {
          client.becomeAnotherProcess();
        }
      } catch (WrongAnswerException e) {
        damaged.incrementAndGet();
      }
    }
  }

  private static void insist(Workload.Step step, Client client) {
    OperationOutcome outcome;
    do {
      try {
        outcome = step.run(client);
      } catch (WrongAnswerException again) {
        outcome = OperationOutcome.FAILED;
      }
    } while (outcome != OperationOutcome.OK);
  }

  @SeededTest(runs = 10)
  void aCorrectDatabaseIsNotAccused(long seed) {
    for (WorkloadKind kind : WorkloadKind.values()) {
      Outcome outcome = run(kind, Defect.NONE, seed, true);
      assertThat(outcome.decision())
          .as(kind + "\n" + outcome.explanation())
          .isEqualTo(Decision.VALID);
    }
  }

  @SeededTest(runs = 5)
  void aCorrectDatabaseWithoutTransactionsIsNotAccused(long seed) {
    for (WorkloadKind kind : WorkloadKind.values()) {
      if (!kind.needsTransactions()) {
        Outcome outcome = run(kind, Defect.NONE, seed, false);
        assertThat(outcome.decision())
            .as(kind + "\n" + outcome.explanation())
            .isEqualTo(Decision.VALID);
      }
    }
  }

  static Stream<Arguments> defects() {
    return Stream.of(
        Arguments.of(WorkloadKind.BANK, Defect.TORN_COMMIT),
        Arguments.of(WorkloadKind.BANK, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.BANK, Defect.UNRELATED_SNAPSHOTS),
        Arguments.of(WorkloadKind.LIST_APPEND, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.LIST_APPEND, Defect.STALE_READ),
        Arguments.of(WorkloadKind.LIST_APPEND, Defect.TORN_COMMIT),
        Arguments.of(WorkloadKind.LIST_APPEND, Defect.COMMITTED_ABORT),
        Arguments.of(WorkloadKind.LIST_APPEND, Defect.WRITE_SKEW),
        Arguments.of(WorkloadKind.REGISTER, Defect.STALE_READ),
        Arguments.of(WorkloadKind.REGISTER, Defect.LOST_WRITE),
        Arguments.of(WorkloadKind.LONG_FORK, Defect.UNRELATED_SNAPSHOTS),
        Arguments.of(WorkloadKind.WRITE_SKEW, Defect.WRITE_SKEW),
        Arguments.of(WorkloadKind.WRITE_SKEW, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.MONOTONIC, Defect.STALE_READ),
        Arguments.of(WorkloadKind.MONOTONIC, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.MONOTONIC, Defect.LOST_WRITE),
        Arguments.of(WorkloadKind.SETS, Defect.LOST_WRITE),
        Arguments.of(WorkloadKind.SETS, Defect.STALE_READ),
        Arguments.of(WorkloadKind.CAUSAL_REVERSE, Defect.UNRELATED_SNAPSHOTS),
        Arguments.of(WorkloadKind.CAUSAL_REVERSE, Defect.LOST_WRITE),
        Arguments.of(WorkloadKind.FEED, Defect.LOST_CHANGE),
        Arguments.of(WorkloadKind.FEED, Defect.TORN_COMMIT),
        Arguments.of(WorkloadKind.STREAMS, Defect.LOST_CHANGE),
        Arguments.of(WorkloadKind.STREAMS, Defect.LOST_WRITE),
        Arguments.of(WorkloadKind.STREAMS, Defect.LATE_START),
        Arguments.of(WorkloadKind.QUEUE, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.QUEUE, Defect.LOST_WRITE),
        Arguments.of(WorkloadKind.SEQUENCE, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.CONSTRAINTS, Defect.WRITE_SKEW),
        Arguments.of(WorkloadKind.CONSTRAINTS, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.TRIGGERS, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.BOOKINGS, Defect.WRITE_SKEW),
        Arguments.of(WorkloadKind.BULK, Defect.TORN_COMMIT),
        Arguments.of(WorkloadKind.BULK, Defect.STALE_READ),
        Arguments.of(WorkloadKind.BULK, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.LEDGER, Defect.WRITE_SKEW),
        Arguments.of(WorkloadKind.LEDGER, Defect.COMMITTED_ABORT),
        Arguments.of(WorkloadKind.STALE_READS, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.SUBSCRIPTION, Defect.STALE_READ),
        Arguments.of(WorkloadKind.JOBS, Defect.LOST_UPDATE),
        Arguments.of(WorkloadKind.SCANS, Defect.STALE_READ));
  }

  @ParameterizedTest
  @MethodSource("defects")
  void aDefectiveDatabaseIsFoundOut(WorkloadKind kind, Defect defect) {
    for (long seed = 1; seed <= Tier.configured().scale(3); seed++) {
      Outcome outcome = run(kind, defect, seed, true);
      assertThat(outcome.decision()).as("seed " + seed).isEqualTo(Decision.ANOMALIES);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = WorkloadKind.class,
      mode = EnumSource.Mode.EXCLUDE,
      // This defect leaves their scans and transactions alone.
      names = {
        "SETS",
        "FEED",
        "SQL_SETS",
        "SQL_FEED",
        "QUEUE",
        "SEQUENCE",
        "CONSTRAINTS",
        "TRIGGERS",
        "BOOKINGS",
        "LEDGER",
        "FENCING",
        "STREAMS"
      })
  void damagedValuesAreFoundOut(WorkloadKind kind) {
    assertThat(run(kind, Defect.DAMAGE, 1, true).damaged()).isPositive();
  }

  @Test
  void aStaleReadIsWrongOnlyBeyondItsBound() {
    WorkloadKind kind = WorkloadKind.STALE_READS;
    long second = 1_000_000_000;
    assertThat(run(kind, Defect.STALE_READ, 1, true).damaged()).isZero();
    assertThat(run(kind, Defect.NONE, 1, true, new TickingClock(second)).damaged()).isZero();
    assertThat(run(kind, Defect.STALE_READ, 1, true, new TickingClock(second)).damaged())
        .isPositive();
  }

  @Test
  void anyStaleReadOfACachedTableIsWrong() {
    WorkloadKind kind = WorkloadKind.CACHED;
    long step = 100_000_000;
    assertThat(run(kind, Defect.NONE, 1, true, new TickingClock(step)).damaged()).isZero();
    assertThat(run(kind, Defect.STALE_READ, 1, true, new TickingClock(step)).damaged())
        .isPositive();
  }

  @Test
  void aStalledStreamIsWrongOnlyBeyondItsBound() {
    WorkloadKind kind = WorkloadKind.STREAMS;
    long step = 100_000_000;
    assertThat(run(kind, Defect.STALLED_STREAM, 1, true).decision()).isEqualTo(Decision.VALID);
    assertThat(run(kind, Defect.NONE, 1, true, new TickingClock(step)).decision())
        .isEqualTo(Decision.VALID);
    assertThat(run(kind, Defect.STALLED_STREAM, 1, true, new TickingClock(step)).explanation())
        .containsPattern("behind the load balancer.* nor an error");
  }

  @Test
  void theSameSeedIsTheSameHistory() {
    for (WorkloadKind kind : WorkloadKind.values()) {
      assertThat(run(kind, Defect.NONE, 7, true).history())
          .isEqualTo(run(kind, Defect.NONE, 7, true).history());
    }
  }

  @Test
  void ambiguousOperationsAreKept() {
    for (WorkloadKind kind : WorkloadKind.values()) {
      WorkloadHistory history = run(kind, Defect.NONE, 3, true).history();
      assertThat(history.samples().filter(each -> each.outcome() == OperationOutcome.AMBIGUOUS))
          .as(kind.title())
          .isNotEmpty();
    }
  }
}
