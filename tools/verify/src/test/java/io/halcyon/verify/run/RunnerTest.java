package io.halcyon.verify.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.checker.report.Fault;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.verify.memory.Defect;
import io.halcyon.verify.memory.MemoryDatabase;
import io.halcyon.verify.memory.SeededScheduler;
import io.halcyon.verify.workload.Decision;
import io.halcyon.verify.workload.HistoryChecker;
import io.halcyon.verify.workload.WorkloadKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs end at a number of operations here, so that nothing depends on time.
@Tag("slow")
class RunnerTest {
  private static final HistoryChecker JUDGE = new HistoryChecker(256L << 20);
  private static final int OPERATIONS = 300;

  @TempDir Path directory;

  private static Verification run(
      Defect defect, boolean transactions, List<WorkloadKind> kinds, FaultInjector faultInjector)
      throws InterruptedException {
    return run(defect, transactions, kinds, faultInjector, 4);
  }

  private static Verification run(
      Defect defect,
      boolean transactions,
      List<WorkloadKind> kinds,
      FaultInjector faultInjector,
      int clients)
      throws InterruptedException {
    RunSpec spec =
        new RunSpec(5, Duration.ofHours(1), clients, 0, OPERATIONS, Duration.ofMinutes(1));
    SeededScheduler nobodyWaits = new SeededScheduler(Randomness.seeded(1));
    try (MemoryDatabase database = new MemoryDatabase(defect, 2, nobodyWaits, transactions)) {
      return new Runner(spec, database, SystemClock.INSTANCE, Watcher.NONE)
          .run(kinds, faultInjector, JUDGE);
    }
  }

  @Test
  void everyWorkloadRunsToItsEndAndIsJudged() throws InterruptedException {
    Verification run = run(Defect.NONE, true, List.of(WorkloadKind.values()), FaultInjector.NONE);

    assertThat(run.decision()).isEqualTo(Decision.VALID);
    assertThat(run.workloads())
        .hasSize(WorkloadKind.values().length)
        .allSatisfy(each -> {
          assertThat(each.stats().operations()).isGreaterThanOrEqualTo(OPERATIONS);
          assertThat(each.notes())
              .containsExactly("ended before its time: no more operations may be recorded");
        });
    // One write in thirty: a workload with few writes may have none, all together have dozens.
    assertThat(run.workloads().stream().mapToLong(each -> each.stats().ambiguous()).sum())
        .isPositive();
  }

  @Test
  void workloadsThatNeedTransactionsAreUndecidedWhereThereAreNone() throws InterruptedException {
    Verification run =
        run(Defect.NONE, false, List.of(WorkloadKind.BANK, WorkloadKind.SETS), FaultInjector.NONE);

    assertThat(run.decision()).isEqualTo(Decision.UNKNOWN);
    assertThat(run.workloads().get(0).headline()).contains("does not serve transactions");
    assertThat(run.workloads().get(0).stats().operations()).isZero();
    assertThat(run.workloads().get(1).decision()).isEqualTo(Decision.VALID);
  }

  @Test
  void damagedValuesAreAnomalies() throws InterruptedException {
    // One client: the runner's threads are not scheduled by seed, and four of them draw the
    // database's random numbers in an order that damages nothing once in a hundred runs.
    Verification run =
        run(Defect.DAMAGE, true, List.of(WorkloadKind.REGISTER), FaultInjector.NONE, 1);

    assertThat(run.decision()).isEqualTo(Decision.ANOMALIES);
    assertThat(run.workloads().getFirst().headline()).contains("that nobody wrote");
  }

  @Test
  void faultsAreNoted() throws InterruptedException {
    Verification run =
        run(
            Defect.NONE,
            true,
            List.of(WorkloadKind.REGISTER),
            (_, faults) -> faults.healed(faults.begin("kill n2")));

    assertThat(run.faults()).extracting(Fault::name).containsExactly("kill n2");
    assertThat(run.faults().getFirst().toNanos()).isLessThan(Long.MAX_VALUE);
  }

  @Test
  void faultsThatProlongARunKeepItsClientsRunning() throws InterruptedException {
    FaultInjector prolonging =
        new FaultInjector() {
          @Override
          public void run(Stop stop, FaultLog faults) throws InterruptedException {
            stop.await(Duration.ofHours(1));
          }

          @Override
          public boolean prolongsRun() {
            return true;
          }
        };
    RunSpec spec = new RunSpec(5, Duration.ofNanos(1), 1, 0, OPERATIONS, Duration.ofMinutes(1));
    SeededScheduler nobodyWaits = new SeededScheduler(Randomness.seeded(1));
    try (MemoryDatabase database = new MemoryDatabase(Defect.NONE, 2, nobodyWaits, true)) {
      Verification run =
          new Runner(spec, database, SystemClock.INSTANCE, Watcher.NONE)
              .run(List.of(WorkloadKind.REGISTER), prolonging, JUDGE);

      assertThat(run.sum(OperationStats::operations)).isGreaterThanOrEqualTo(OPERATIONS);
    }
  }

  @Test
  void aDisturbanceThatFailsFailsTheRun() {
    assertThatThrownBy(() ->
            run(
                Defect.NONE,
                true,
                List.of(WorkloadKind.REGISTER),
                (_, _) -> {
                  throw new IllegalStateException("n2 does not start");
                }))
        .hasMessageContaining("n2 does not start");
  }

  @Test
  void aHistoryFileIsJudgedAsTheRunWas() throws IOException, InterruptedException {
    Verification run =
        run(
            Defect.LOST_WRITE,
            true,
            List.of(WorkloadKind.values()),
            (_, faults) -> {
              faults.healed(faults.begin("pause r1"));
              var _ = faults.begin("kill \"n2\"");
            });

    for (WorkloadReport report : run.workloads()) {
      Path file = directory.resolve(report.kind().title() + ".jsonl");
      HistoryFile.write(run, report, file);
      Verification again = HistoryFile.check(file, JUDGE);

      WorkloadReport copy = again.workloads().getFirst();
      assertThat(again.faults()).isEqualTo(run.faults());
      assertThat(again.seed()).isEqualTo(run.seed());
      assertThat(copy.decision()).isEqualTo(report.decision());
      assertThat(copy.headline()).isEqualTo(report.headline());
      assertThat(copy.stats().ok()).isEqualTo(report.stats().ok());
      assertThat(copy.stats().ambiguous()).isEqualTo(report.stats().ambiguous());
      assertThat(copy.notes()).isEqualTo(report.notes());
    }
    assertThat(run.decision()).isEqualTo(Decision.ANOMALIES);
  }

  @Test
  void anotherFileIsRefusedWithAReason() throws IOException {
    Path file = directory.resolve("other.jsonl");
    Files.writeString(file, "{\"type\":\"begin\",\"txn\":1,\"process\":3,\"time\":100}\n");

    assertThatThrownBy(() -> HistoryFile.check(file, JUDGE))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("other.jsonl is not a history of halcyon verify");
  }

  @Test
  void thePageTellsWhatWentOn() throws IOException, InterruptedException {
    Verification run =
        run(
            Defect.LOST_WRITE,
            true,
            List.of(WorkloadKind.values()),
            (_, faults) -> faults.healed(faults.begin("kill n2 <now>")));
    String page = new VerificationPage(run, Map.of("routers", "127.0.0.1:1")).render();
    Files.createDirectories(Path.of("target"));
    Files.writeString(Path.of("target", "sample-verification.html"), page);

    assertThat(page)
        .contains("Activity over time", "list-append", "kill n2 &lt;now&gt;", "127.0.0.1:1")
        .contains("<td class=\"violated\">anomalies</td>")
        .doesNotContain("<script", "http:", "https:");
  }
}
